package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway has the broker's certificate, and requires TLS exactly when the main port does. */
class GatewayTlsTest {
    private static TestCertificates certificates;

    @BeforeAll
    static void createCertificates(@TempDir Path directory) throws Exception {
        certificates = new TestCertificates(directory);
    }

    @Test
    void shouldRequireTlsLikeTheMainPort() throws Exception {
        assertFalse(acceptsPlaintext(certificates.builder(ClientCertificates.NONE)));
    }

    @Test
    void shouldAcceptBothIfTlsHasAPortOfItsOwn() throws Exception {
        ServerTls tls = certificates.tls(certificates.broker, ClientCertificates.NONE);

        assertTrue(acceptsPlaintext(EponaBroker.builder().inMemory().port(0).tls(tls, 0)));
    }

    private static boolean acceptsPlaintext(BrokerBuilder builder) throws Exception {
        try (EponaBroker broker = builder.amqpPort(0).stompPort(0).start();
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.stompPort())) {
            for (int port : new int[] {broker.amqpPort(), broker.stompPort()}) {
                assertEquals(
                        certificates.shownAt(
                                URI.create(broker.tlsUri().orElseThrow()).getPort(), "TLSv1.3"),
                        certificates.shownAt(port, "TLSv1.3"));
            }
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write("CONNECT\naccept-version:1.2\nhost:localhost\n\n\0".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readNBytes("CONNECTED".length()), StandardCharsets.UTF_8)
                    .equals("CONNECTED");
        }
    }
}
