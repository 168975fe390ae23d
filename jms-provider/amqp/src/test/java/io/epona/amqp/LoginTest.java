package io.epona.amqp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Open;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Each SASL mechanism over TLS, with the broker's users, permissions and audit log. */
@Extended
class LoginTest {
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("epona.audit");
    private static final BlockingQueue<String> LINES = new LinkedBlockingQueue<>();
    private static final AppenderBase<ILoggingEvent> APPENDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            LINES.add(event.getFormattedMessage());
        }
    };

    private static Level level;
    private static Path store;
    private static EponaBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        store = directory.resolve("alice.p12");
        Path certificate = directory.resolve("alice.pem");
        keytool("-genkeypair", "-keyalg", "EC", "-dname", "CN=alice", "-ext", "san=ip:127.0.0.1");
        keytool("-exportcert", "-rfc", "-file", certificate.toString());
        Path password = Files.writeString(directory.resolve("password"), "changeit\n");
        Path users = directory.resolve("users");
        UsersFile.add(users, new User("alice", verifier("s3cret"), Set.of("shop")));
        level = AUDIT.getLevel();
        AUDIT.setLevel(Level.INFO);
        APPENDER.start();
        AUDIT.addAppender(APPENDER);
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .amqpPort(0)
                .tls(new ServerTls(
                        new TlsFiles(store, null, password, certificate), ServerTls.ClientCertificates.OPTIONAL))
                .users(users)
                .rights(Files.writeString(
                        directory.resolve("rights"), "allow shop all queue://orders\nallow * all queue://public\n"))
                .anonymous(true)
                .start();
    }

    private static void keytool(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(Jdk.tool("keytool")));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-alias", "alice", "-keystore", store.toString(), "-storepass", "changeit"));
        CommandResult.run(new ProcessBuilder(command)).requireSuccess();
    }

    @AfterAll
    static void stop() {
        broker.close();
        AUDIT.detachAppender(APPENDER);
        AUDIT.setLevel(level);
    }

    private static JmsConnectionFactory factory(String mechanism) {
        String identity = "&transport.keyStoreLocation=" + store + "&transport.keyStorePassword=changeit";
        return new JmsConnectionFactory("amqps://127.0.0.1:" + broker.amqpPort() + "?amqp.saslMechanisms=" + mechanism
                + "&transport.trustStoreLocation=" + store + "&transport.trustStorePassword=changeit"
                + (mechanism.equals("EXTERNAL") ? identity : ""));
    }

    private static void awaitAudit(String pattern) throws InterruptedException {
        String line;
        do {
            line = LINES.poll(30, TimeUnit.SECONDS);
            assertNotNull(line, pattern);
            assertFalse(line.contains("s3cret"), line);
        } while (!line.matches(pattern));
    }

    private static void assertMayUseOnly(Connection connection, String allowed, String denied) throws JMSException {
        connection.start();
        Session session = connection.createSession();
        assertThrows(JMSSecurityException.class, () -> session.createProducer(session.createQueue(denied)));
        assertThrows(JMSSecurityException.class, () -> session.createConsumer(session.createQueue(denied)));
        assertThrows(
                JMSSecurityException.class,
                () -> session.createProducer(null).send(session.createQueue(denied), session.createMessage()));
        session.createProducer(session.createQueue(allowed)).send(session.createTextMessage("allowed"));
        assertEquals(
                "allowed",
                session.createConsumer(session.createQueue(allowed))
                        .receive(30_000)
                        .getBody(String.class));
    }

    @Test
    void shouldApplyAChangedPasswordAlthoughTheKeysOfTheOldOneAreCached(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users");
        UsersFile.add(users, new User("bob", verifier("old"), Set.of()));
        try (EponaBroker own = EponaBroker.builder()
                .inMemory()
                .port(0)
                .amqpPort(0)
                .users(users)
                .start()) {
            ConnectionFactory gateway =
                    new JmsConnectionFactory("amqp://127.0.0.1:" + own.amqpPort() + "?amqp.saslMechanisms=PLAIN");
            ConnectionFactory client = new EponaConnectionFactory(own.uri());
            for (ConnectionFactory factory : List.of(gateway, gateway, client, client)) {
                logIn(factory, "old");
            }

            UsersFile.setVerifier(users, "bob", verifier("new"));
            own.reload();

            for (ConnectionFactory factory : List.of(gateway, client)) {
                assertThrows(JMSSecurityException.class, () -> logIn(factory, "old"));
                logIn(factory, "new");
            }
        }
    }

    private static ScramVerifier verifier(String password) {
        return ScramVerifier.of(password.toCharArray(), ScramVerifier.MIN_ITERATIONS);
    }

    private static void logIn(ConnectionFactory factory, String password) throws JMSException {
        try (Connection connection = factory.createConnection("bob", password)) {
            connection.start();
        }
    }

    @Test
    void shouldLogInByPassword() throws Exception {
        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256")) {
            try (Connection connection = factory(mechanism).createConnection("alice", "s3cret")) {
                assertMayUseOnly(connection, "orders", "payroll");
            }
            awaitAudit("logged in: user=alice from=127.0.0.1:.*");
            awaitAudit("refused: user=alice from=127.0.0.1:.*payroll.*");
        }
    }

    @Test
    void shouldRefuseAWrongPasswordAlthoughAnonymousClientsAreAllowed() throws Exception {
        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256")) {
            assertThrows(JMSSecurityException.class, () -> factory(mechanism).createConnection("alice", "wrong"));
            awaitAudit("login refused: user=alice from=127.0.0.1:.*");
        }
    }

    @Test
    void shouldLogInByCertificate() throws Exception {
        try (Connection connection = factory("EXTERNAL").createConnection()) {
            assertMayUseOnly(connection, "orders", "payroll");
        }
        awaitAudit("refused: user=alice .*payroll.*");
    }

    @Test
    void shouldGiveAnAnonymousClientOnlyWhatEveryoneMayUse() throws Exception {
        try (Connection connection = factory("ANONYMOUS").createConnection()) {
            assertMayUseOnly(connection, "public", "orders");
        }
        awaitAudit("refused: user=nobody .*orders.*");
    }

    @Test
    void shouldRefuseAClientThatSkipsSaslUnlessAnonymousClientsAreAllowed() throws Exception {
        Path users = store.resolveSibling("users");
        try (EponaBroker closed = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .amqpPort(0)
                        .users(users)
                        .start();
                RawClient skipping = new RawClient(closed.amqpPort());
                RawClient anonymous = new RawClient(closed.amqpPort())) {
            skipping.exchangeHeader(RawClient.AMQP_HEADER);
            skipping.write(new Open().setContainerId("raw"));
            assertEquals(AmqpError.UNAUTHORIZED_ACCESS, skipping.awaitClose().getCondition());

            anonymous.exchangeHeader(RawClient.SASL_HEADER);
            assertEquals(
                    "[SCRAM-SHA-256, PLAIN]",
                    Arrays.toString(anonymous.expect(SaslMechanisms.class).getSaslServerMechanisms()));
            anonymous.write(new SaslInit().setMechanism(Symbol.valueOf("ANONYMOUS")));
            assertEquals(SaslCode.AUTH, anonymous.expect(SaslOutcome.class).getCode());
            assertNull(anonymous.read());
        }
    }
}
