package io.epona.system.jms.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A wrong address or password gives one error with cause and remedy. A client that waited or retried would hang the
 * test.
 */
class ConnectErrorsTest extends SecuredBrokerTest {
    private static void assertFails(String url, String password, String code, String text) {
        EponaConnectionFactory factory =
                new EponaConnectionFactory(url + "?connectTimeoutMs=600000", "alice", password);

        JMSException e = assertThrows(JMSException.class, () -> {
            try (Connection connection = factory.createConnection()) {
                connection.start();
            }
        });

        assertEquals(code, e.getErrorCode(), e.getMessage());
        assertTrue(e.getMessage().contains(text), e.getMessage());
        assertFalse(e.getMessage().contains(password), e.getMessage());
    }

    @Test
    void shouldReportAWrongPassword() {
        assertFails(uri(), "hunter2", "EPONA-6001", "user or password wrong: user=alice; check the credentials");
    }

    @Test
    void shouldReportAPortWithoutAListener() {
        assertFails("epona://127.0.0.1:" + Ports.next(), "secret", "EPONA-1013", "check the URI's host and port");
    }

    @Test
    void shouldReportTlsOnAPlainPort() {
        assertFails(uri().replace("epona:", "epona+tls:"), "secret", "EPONA-1016", "connect with epona://");
    }

    @ParameterizedTest
    @CsvSource({
        "epona, HTTP/1.1 400 Bad Request, EPONA-1005, peer is not an Epona broker; check the URI",
        "epona, AMQP0100, EPONA-1005, peer is not an Epona broker; check the URI",
        "epona+tls, HTTP/1.1 400 Bad Request, EPONA-1016, does not speak TLS on this port"
    })
    void shouldReportAServerOfAnotherProtocol(String scheme, String response, String code, String text)
            throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Long> served = new FutureTask<>(() -> respond(server, response));
            new Thread(served).start();

            assertFails(scheme + "://127.0.0.1:" + server.getLocalPort(), "secret", code, text);

            served.get();
        }
    }

    private static long respond(ServerSocket server, String response) throws IOException {
        try (Socket client = server.accept()) {
            client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
            return client.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }
}
