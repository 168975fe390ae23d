package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.system.proxy.DroppingBalancer;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityRuntimeException;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers that speak TLS with clients that do, and with others. */
@Extended
class TlsTest {
    private static final long TIMEOUT_MS = 10_000;

    @TempDir
    static Path directory;

    private static TestCertificates certificates;

    @BeforeAll
    static void makeCertificates() throws Exception {
        certificates = new TestCertificates(directory);
    }

    private static EponaBroker start() throws BrokerStartException {
        return certificates.builder(ClientCertificates.NONE).start();
    }

    private static String trusting(EponaBroker broker) {
        return broker.uri() + "?tlsTrust=" + certificates.trust();
    }

    private static JMSContext connect(String uri) {
        return new EponaConnectionFactory(uri).createContext();
    }

    private static void assertSendsAndReceives(JMSContext context, String text) {
        context.createProducer().send(context.createQueue("q"), text);
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("q"))) {
            assertEquals(text, consumer.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    /** The reason why a connection is rejected, at once or on first use. */
    private static String refusal(String code, String uri) {
        JMSRuntimeException e = assertThrows(JMSRuntimeException.class, () -> {
            try (JMSContext context = connect(uri)) {
                context.createProducer().send(context.createQueue("q"), "x");
            }
        });
        assertEquals(code, e.getErrorCode(), e::getMessage);
        assertEquals(1, e.getMessage().lines().count());
        return e.getMessage();
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void shouldStoreTheSchemeWithWhichANewShardWasReached(@TempDir Path data) throws Exception {
        try (EponaBroker first = startIn(data.resolve("0"));
                EponaBroker second = startIn(data.resolve("1"));
                EponaAdmin admin = EponaAdmin.connect(trusting(first))) {
            String plain = second.uri().replace("epona+tls:", "epona:");

            assertEquals(1, admin.shards().add(plain, MoveOptions.DEFAULT));

            assertEquals(second.uri(), admin.shards().addresses().get(1));
            assertEquals(1, admin.shards().add(plain, MoveOptions.DEFAULT));
            assertEquals(1, admin.shards().add(second.uri(), MoveOptions.DEFAULT));
        }
    }

    private static EponaBroker startIn(Path data) throws BrokerStartException {
        return EponaBroker.builder()
                .dataDirectory(data)
                .port(Ports.next())
                .tls(certificates.tls(certificates.broker, ClientCertificates.NONE))
                .start();
    }

    @Test
    void shouldRetryAHandshakeThatABalancerDrops() throws Exception {
        try (EponaBroker broker = start();
                DroppingBalancer balancer = new DroppingBalancer(broker.port(), 2);
                JMSContext context = connect("epona+tls://" + balancer.address() + "?connectTimeoutMs=60000&tlsTrust="
                        + certificates.trust())) {
            assertSendsAndReceives(context, "through");
        }
    }

    @Test
    void shouldUseTheSslContextOfAFactoryAndStillVerifyTheHostName() throws Exception {
        try (EponaBroker broker = start()) {
            EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri());
            factory.setSslContext(certificates.trustingContext());
            try (JMSContext context = factory.createContext()) {
                assertSendsAndReceives(context, "trusted");
                // A factory without the context must not share the socket that is open.
                String refusal = refusal("EPONA-1016", broker.uri());
                assertContains("untrusted CA", refusal);
                assertContains("URI option tlsTrust", refusal);

                factory.setUrl(broker.uri() + "?tlsHostName=other.example");
                JMSRuntimeException e = assertThrows(JMSRuntimeException.class, factory::createContext);

                assertEquals("EPONA-1016", e.getErrorCode());
                assertContains("other.example", e.getMessage());
            }
        }
    }

    @Test
    void shouldCarryShortAndLongMessages() throws Exception {
        try (EponaBroker broker = start();
                JMSContext context = connect(trusting(broker))) {
            assertTrue(broker.uri().startsWith("epona+tls://"), broker.uri());
            for (int length : new int[] {1, 16 * 1024, 5_000_000}) {
                assertSendsAndReceives(context, "x".repeat(length));
            }
        }
    }

    @Test
    void shouldSupportOnlyTls12And13() throws Exception {
        try (EponaBroker broker = start()) {
            for (String version : List.of("TLSv1.2", "TLSv1.3")) {
                certificates.shownAt(broker.port(), version);
            }
            assertThrows(IOException.class, () -> certificates.shownAt(broker.port(), "TLSv1.1"));
        }
    }

    /** A handshake cannot show this, since the JDK's default security properties disable older versions too. */
    @Test
    void shouldEnableNoOlderTlsVersion() throws Exception {
        SSLContext server =
                certificates.tls(certificates.broker, ClientCertificates.NONE).context();

        assertEquals(
                Set.of("TLSv1.2", "TLSv1.3"), Set.of(server.createSSLEngine().getEnabledProtocols()));
    }

    @Test
    void shouldResumeAfterABrokerRestart() throws Exception {
        EponaBroker first = start();
        try (JMSContext context = connect(trusting(first))) {
            assertSendsAndReceives(context, "before");
            first.close();
            try (EponaBroker second = certificates
                    .builder(ClientCertificates.NONE)
                    .port(first.port())
                    .start()) {
                assertSendsAndReceives(context, "after");
                assertEquals(first.uri(), second.uri());
            }
        } finally {
            first.close();
        }
    }

    @Test
    void shouldTryTheNextHostWhenOneIsUntrusted() throws Exception {
        Path other = Files.createDirectory(directory.resolve("other"));
        TestCertificates strange = new TestCertificates(other);
        try (EponaBroker wrong = strange.builder(ClientCertificates.NONE).start();
                EponaBroker right = start()) {
            String hosts = "epona+tls://127.0.0.1:" + wrong.port() + ",localhost:" + right.port();
            try (JMSContext context = connect(hosts + "?tlsTrust=" + certificates.trust())) {
                assertSendsAndReceives(context, "text");
            }
        }
    }

    @Test
    void shouldDescribeAnInvalidBrokerCertificate() throws Exception {
        try (EponaBroker broker = start();
                JMSContext connected = connect(trusting(broker))) {
            assertSendsAndReceives(connected, "a socket that others must not take");

            assertContains("issuer=CN=Epona test authority", refusal("EPONA-1016", broker.uri()));
            assertContains(
                    "host=other.example names=",
                    refusal("EPONA-1016", trusting(broker) + "&tlsHostName=other.example"));
            assertContains("reason=cannot be read", refusal("EPONA-1016", broker.uri() + "?tlsTrust=missing.pem"));
            assertThrows(JMSSecurityRuntimeException.class, () -> connect(broker.uri()));
            assertSendsAndReceives(connected, "nobody else notices");
        }
    }

    @Test
    void shouldDetectAPlaintextAndTlsMismatch() throws Exception {
        try (EponaBroker secure = start();
                EponaBroker plain = EponaBroker.builder().inMemory().port(0).start()) {
            assertContains("connect with epona+tls://", refusal("EPONA-1016", "epona://127.0.0.1:" + secure.port()));
            assertContains(
                    "does not speak TLS on this port: connect with epona://",
                    refusal("EPONA-1016", "epona+tls://127.0.0.1:" + plain.port() + "?connectTimeoutMs=600000"));
        }
    }

    @Test
    void shouldServePlaintextAndTlsOnSeparatePorts() throws Exception {
        try (EponaBroker broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .tls(certificates.tls(certificates.broker, ClientCertificates.NONE), 0)
                .start()) {
            String secure = broker.tlsUri().orElseThrow();
            assertNotEquals(broker.uri(), secure);
            try (JMSContext one = connect(broker.uri());
                    JMSContext other = connect(secure + "?tlsTrust=" + certificates.trust())) {
                one.createProducer().send(one.createQueue("q"), "text");
                assertEquals(
                        "text", other.createConsumer(other.createQueue("q")).receiveBody(String.class, TIMEOUT_MS));
            }
        }
    }

    @Test
    void shouldTimeOutASilentPeer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            String uri = "epona+tls://127.0.0.1:" + silent.getLocalPort() + "?connectTimeoutMs=500";

            assertContains("no response", refusal("EPONA-1013", uri));
            // The first attempt may have timed out while the JVM initialized TLS.
            assertContains("raise connectTimeoutMs", refusal("EPONA-1013", uri));
        }
    }

    @Test
    void shouldStopWithoutWaitingForSilentClients() throws Exception {
        for (EponaBroker broker :
                List.of(start(), EponaBroker.builder().inMemory().port(0).start())) {
            try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
                if (broker.tlsUri().isPresent()) {
                    // The start of a handshake that is never continued.
                    silent.getOutputStream().write(new byte[] {0x16, 0x03, 0x01, 0x00, 0x50, 0x01});
                }
                // Serving a later connection proves that the silent one has been accepted.
                try (JMSContext context = connect(broker.tlsUri().isPresent() ? trusting(broker) : broker.uri())) {
                    assertSendsAndReceives(context, "text");
                }
                broker.close();

                silent.setSoTimeout((int) TIMEOUT_MS);
                assertTrue(silent.getInputStream().readAllBytes().length < 100);
            }
        }
    }

    @Test
    void shouldReloadRenewedFilesWithoutDroppingConnections() throws Exception {
        Path file = Files.copy(certificates.broker, directory.resolve("renewed.pem"));
        HttpsServer http = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.setHttpsConfigurator(new HttpsConfigurator(
                certificates.tls(file, ClientCertificates.NONE).context()));
        http.start();
        try (EponaBroker broker = certificates
                        .builder(ClientCertificates.NONE)
                        .tls(certificates.tls(file, ClientCertificates.NONE))
                        .start();
                JMSContext context = connect(trusting(broker))) {
            BigInteger first = serial(broker.port());
            assertEquals(first, serial(http.getAddress().getPort()));

            Files.writeString(file, "half a file");
            assertEquals(first, serial(broker.port()));

            Path renewed = certificates.authority.issueToHost("next", List.of("127.0.0.1"), 2);
            Files.move(renewed, file, StandardCopyOption.REPLACE_EXISTING);
            assertNotEquals(first, serial(broker.port()));
            assertEquals(serial(broker.port()), serial(http.getAddress().getPort()));
            assertSendsAndReceives(context, "still connected");
        } finally {
            http.stop(0);
        }
    }

    private static BigInteger serial(int port) throws Exception {
        return certificates.shownAt(port, "TLSv1.3").getSerialNumber();
    }
}
