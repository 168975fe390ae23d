package io.epona.server.directory;

import static io.epona.server.directory.DirectoryBroker.TIMEOUT_MS;
import static io.epona.server.directory.DirectoryBroker.assertContains;
import static io.epona.server.directory.DirectoryBroker.assertSendsAndReceives;
import static io.epona.server.directory.DirectoryBroker.basic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.users.DirectorySettings;
import io.epona.broker.users.UserDirectory;
import io.epona.directory.OidcDirectory;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.config.ServerConfiguration;
import io.epona.system.clients.ScriptProcess;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A token in the place of a password, on a broker that also has LDAP. Each token is of alice, who is no administrator.
 */
@Extended
class TokenWithNameTest {
    /** A stranger, and the administrator of the users file. */
    private static final List<String> NAMES = List.of("bob", "ops");

    private static HostCertificates certificates;
    private static MockIssuer issuer;
    private static String token;
    private static String expired;

    private final FakeDirectory ldap = new FakeDirectory();

    @TempDir
    private Path files;

    private DirectoryBroker broker;

    @BeforeAll
    static void startIssuer(@TempDir Path shared) throws Exception {
        certificates = new HostCertificates(shared);
        issuer = new MockIssuer(certificates.localhost());
        token = issuer.sign(issuer.claims().claim("more", "x".repeat(3_000)));
        expired = issuer.sign(issuer.claims().expirationTime(new Date(1_000_000)));
    }

    @AfterAll
    static void stopIssuer() {
        issuer.close();
    }

    private void start(UserDirectory oidc) throws Exception {
        broker = new DirectoryBroker(
                files,
                certificates,
                ServerConfiguration.defaults(),
                builder -> builder.amqpPort(0)
                        .stompPort(0)
                        .directoryLogins(new DirectorySettings(ldap, oidc, Map.of(), Duration.ZERO)));
    }

    private void start() throws Exception {
        start(OidcDirectory.builder(issuer.url(), MockIssuer.AUDIENCE)
                .trust(certificates.trust())
                .timeout(Duration.ofMillis(TIMEOUT_MS))
                .build());
    }

    @AfterEach
    void checkThatNoTokenHasLeaked() {
        if (broker == null) {
            return;
        }
        try (DirectoryBroker stopping = broker) {
            String log = stopping.log();
            assertEquals(0, ldap.lookupCount());
            assertFalse(log.contains("eyJ"), log);
            NAMES.forEach(name -> assertFalse(log.contains("logged in: user=" + name), log));
        }
    }

    private static void assertIsAlice(JMSContext context) {
        try (context) {
            assertSendsAndReceives(context);
            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> context.createProducer().send(context.createQueue("payroll"), "text"));
        }
    }

    private JMSContext qpid(String mechanism, String user, String password) throws Exception {
        JmsConnectionFactory factory = new JmsConnectionFactory(
                "amqps://localhost:" + broker.broker().amqpPort() + "?amqp.saslMechanisms=" + mechanism);
        factory.setSslContext(certificates.trustingContext());
        return factory.createContext(user, password);
    }

    /** Returns the command of the response. */
    private String stomp(String user, String password) throws Exception {
        try (Socket socket = certificates
                .trustingContext()
                .getSocketFactory()
                .createSocket("localhost", broker.broker().stompPort())) {
            socket.setSoTimeout((int) TIMEOUT_MS);
            socket.getOutputStream()
                    .write("CONNECT\naccept-version:1.2\nlogin:%s\npasscode:%s\n\n\0"
                            .formatted(user, password)
                            .getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    @Test
    void shouldServeQpidJms() throws Exception {
        start();
        for (String mechanism : List.of("PLAIN", "XOAUTH2")) {
            for (String name : NAMES) {
                assertIsAlice(qpid(mechanism, name, token));
            }
        }
        assertThrows(JMSSecurityRuntimeException.class, () -> qpid("PLAIN", "bob", expired));
        assertThrows(JMSSecurityRuntimeException.class, () -> qpid("XOAUTH2", "bob", "an opaque token"));
        assertContains("token is not a signed JWT", broker.log());
    }

    @Test
    void shouldServeProton() throws Exception {
        assumeTrue(ScriptProcess.succeeds(files, "/usr/bin/python3", "-c", "import proton"), "no python3-qpid-proton");
        start();
        List<String> command = List.of(
                "/usr/bin/python3",
                Path.of(getClass().getResource("token-login.py").toURI()).toString(),
                "amqps://localhost:" + broker.broker().amqpPort(),
                certificates.trust().toString(),
                "PLAIN",
                "ops",
                Files.writeString(files.resolve("token"), token + "\n").toString());

        try (ScriptProcess proton = new ScriptProcess(files, command);
                JMSContext jms = broker.connect("&authentication=oidc", "any", token)) {
            proton.awaitOutput();
            assertEquals(
                    "from Proton", jms.createConsumer(jms.createQueue("orders")).receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @Test
    void shouldServeStompAndHttpBasic() throws Exception {
        start();
        for (String name : List.of("bob", "ops", "")) {
            assertEquals("CONNECTED", stomp(name, token));
            assertContains(
                    "\"user\":\"alice\",\"roles\":[\"shop\"]",
                    broker.me(basic(name, token)).body());
        }
        assertEquals("CONNECTED", stomp("bob", "Bearer " + token));
        assertEquals("ERROR", stomp("bob", expired));
        assertEquals(401, broker.me(basic("bob", expired)).statusCode());
    }

    @Test
    void shouldServeTheJmsClient() throws Exception {
        start();
        assertIsAlice(broker.connect("&authentication=oidc", null, token));
        assertIsAlice(broker.connect("&authentication=oidc", "", token + "\r\n"));
        for (String name : NAMES) {
            assertIsAlice(broker.connect("&authentication=ldap", name, token));
        }
        assertContains("has expired", broker.assertFails("EPONA-6001", "&authentication=ldap", "bob", expired));
        assertContains("needs authentication=oidc", broker.assertFails("EPONA-6001", "", "bob", token));
    }

    @Test
    void shouldKeepATokenFromLdapWithoutAnIssuer() throws Exception {
        start(null);

        broker.assertFails("EPONA-6001", "&authentication=ldap", "bob", token);
        assertEquals("ERROR", stomp("bob", "\"" + token + "\""));
        assertEquals(401, broker.me(basic("bob", token)).statusCode());
        assertContains("password is a token", broker.log());
    }

    @Test
    void shouldNotLogATokenThatIsSentAsTheName() throws Exception {
        start();
        String shortToken = "eyJhbGciOiJFUzI1NiJ9.e30.c2lnbmF0dXJl";

        assertContains("send it as the password", broker.assertFails("EPONA-6001", "", shortToken, "x"));
        assertEquals("ERROR", stomp(shortToken, "x"));
        assertEquals(401, broker.me(basic(token, "x")).statusCode());
        assertThrows(JMSSecurityRuntimeException.class, () -> qpid("PLAIN", token, "x"));
    }
}
