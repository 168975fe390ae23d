package io.epona.server.console;

import io.epona.protocol.row.Row;
import io.epona.server.BuildVersion;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;

/** The API handler that tells which broker this is. A follower serves it, too. */
record IdentityApi(ServerConfiguration configuration) {
    /** Preferred, because {@link InetAddress#getLocalHost} waits for DNS and fails if the name does not resolve. */
    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private record Identity(String name, String timeZone, String version) implements Row {}

    HttpHandlerResponse identity(HttpHandlerRequest request) throws HttpException {
        request.authenticate();
        String name = configuration.has(ConfigKey.NAME) ? configuration.text(ConfigKey.NAME) : hostName();
        return HttpHandlerResponse.json(
                new Identity(name, ZoneId.systemDefault().getId(), BuildVersion.text()));
    }

    private static String hostName() {
        try {
            return Files.isReadable(KERNEL_HOST_NAME)
                    ? Files.readString(KERNEL_HOST_NAME).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException _) {
            return "localhost";
        }
    }
}
