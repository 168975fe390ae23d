package org.example.embedded;

import io.epona.broker.EponaBroker;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.example.client.RoundTrip;

/** Makes round trips through an embedded broker, over TCP and TLS, beside a Netty of its own. */
public final class EmbeddedBroker {
    /**
     * Takes the directory of {@code epona certificate create}, and writes the process's memory map to the file
     * {@code maps}.
     */
    public static void main(String... arguments) throws Exception {
        Class.forName("io.netty.channel.epoll.Epoll").getMethod("isAvailable").invoke(null);

        Path certificates = Path.of(arguments[0]);
        TlsFiles files = new TlsFiles(certificates.resolve("broker.pem"), null, null, null);
        try (EponaBroker broker = EponaBroker.builder()
                .dataDirectory(Path.of("data"))
                .port(0)
                .tls(new ServerTls(files, ServerTls.ClientCertificates.NONE), 0)
                .start()) {
            RoundTrip.main(broker.uri());
            RoundTrip.main(broker.tlsUri().orElseThrow() + "?tlsTrust=" + certificates.resolve("authority.pem"));
        }
        Path maps = Path.of("/proc/self/maps");
        Files.writeString(Path.of("maps"), Files.exists(maps) ? Files.readString(maps) : "");
    }
}
