package io.epona.server.directory;

import static io.epona.server.directory.DirectoryBroker.TIMEOUT_MS;
import static io.epona.server.directory.DirectoryBroker.assertContains;
import static io.epona.server.directory.DirectoryBroker.assertSendsAndReceives;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.system.proxy.DroppingBalancer;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Message;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What client and broker do for any directory. The broker caches no login, so that each needs the directory. */
@Extended
class DirectoryLoginTest {
    private static final String LDAP = "&authentication=ldap";
    private static final String SECRET = "alice's secret";

    private static HostCertificates certificates;

    private final FakeDirectory directory = new FakeDirectory();

    @TempDir
    private Path files;

    private DirectoryBroker broker;

    @BeforeAll
    static void createCertificates(@TempDir Path shared) throws Exception {
        certificates = new HostCertificates(shared);
    }

    @BeforeEach
    void start() throws Exception {
        directory.add(SECRET, "alice", "shop");
        broker = new DirectoryBroker(
                files,
                certificates,
                ServerConfiguration.defaults(),
                builder -> builder.directoryLogins(directory.settings(Duration.ZERO)));
    }

    @AfterEach
    void stop() {
        directory.release();
        broker.close();
    }

    @Test
    void shouldSendNoPasswordUnlessTheUriSaysSo() {
        assertContains("needs authentication=ldap", broker.assertFails("EPONA-6001", "", "alice", SECRET));
        assertEquals(0, directory.lookupCount());
    }

    @Test
    void shouldRequireTlsOnBothSides() throws Exception {
        for (String option : List.of("authentication=ldap", "authentication=oidc", "tokenFile=token")) {
            RuntimeException failure = assertThrows(
                    RuntimeException.class, () -> new EponaConnectionFactory("epona://localhost?" + option));
            assertContains("epona+tls://", failure.getMessage());
        }
        var builder = EponaBroker.builder()
                .inMemory()
                .port(0)
                .users(files.resolve("users.txt"))
                .directoryLogins(directory.settings(Duration.ZERO));
        assertContains(
                "require TLS",
                assertThrows(BrokerStartException.class, builder::start).getMessage());

        try (EponaBroker both = builder.tls(HostCertificates.serverTls(certificates.localhost()), 0)
                        .start();
                HandshakeClient client = new HandshakeClient(new Socket("127.0.0.1", both.port()))) {
            assertEquals(ErrorCode.AUTHENTICATION_FAILED, client.authenticate(UUID.randomUUID(), "alice"));
        }
    }

    @Test
    void shouldKeepTheNamesOfItsOwnUsersFromTheDirectory() {
        directory.add("same", "ops", "shop");
        directory.add("other case", "OPS", "shop");
        directory.add("monitor", "(metrics)");

        broker.assertFails("EPONA-6001", LDAP, "ops", "same");
        try (JMSContext context = broker.connect(LDAP, "ops", HttpBrokerFixture.PASSWORD)) {
            assertSendsAndReceives(context);
        }
        assertEquals(0, directory.lookupCount());
        broker.assertFails("EPONA-6001", LDAP, "OPS", "other case");
        broker.assertFails("EPONA-6001", "&authentication=oidc", "token", "same");
        broker.assertFails("EPONA-6001", LDAP, "(metrics)", "monitor");
    }

    @Test
    void shouldRecognizeTheLoginOfATokenUnderAnyName() throws Exception {
        String token = "eyJhbGciOiJFUzI1NiJ9.e30.c2lnbmF0dXJl";
        directory.add(token, "alice", "shop");
        Users users = broker.broker().users();

        User alice = users.directory()
                .authenticate(users, LoginMechanism.LDAP, "bob", token)
                .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);

        assertTrue(users.directory().isLoginOf(alice, LoginMechanism.LDAP, "bob", token));
        assertFalse(users.directory().isLoginOf(alice, LoginMechanism.LDAP, "bob", token + "x"));
    }

    @Test
    void shouldCarrySecretsUpToTheLimit() throws Exception {
        // The first part would end between the halves of a surrogate pair.
        String longest = "x" + "\uD83D\uDD11".repeat(DirectoryLoginRequest.MAX_SECRET_LENGTH / 2 - 1) + "\u20ac";
        directory.add(longest, "alice", "shop");

        broker.connect(LDAP, "alice", longest).close();
        assertContains("too long", broker.assertFails("EPONA-6001", LDAP, "alice", longest + "x"));
        try (HandshakeClient client = handshakeClient()) {
            assertNull(client.authenticate(UUID.randomUUID(), "alice"));
            assertEquals(ErrorCode.PROTOCOL_VIOLATION, client.prove("x".repeat(longest.length() + 1), false));
        }
    }

    private HandshakeClient handshakeClient() throws Exception {
        return new HandshakeClient(certificates
                .trustingContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", broker.broker().port()));
    }

    @Test
    void shouldServeOthersWhileALookupHangs() throws Exception {
        directory.hang();
        CompletableFuture<Void> login = CompletableFuture.runAsync(
                () -> broker.connect(LDAP, "alice", SECRET).close(), task -> new Thread(task).start());
        DirectoryBroker.await(() -> directory.lookupCount() == 1, "lookup starts");

        assertTrue(broker.broker().responds(TIMEOUT_MS));
        Users users = broker.broker().users();
        assertEquals(
                "ops",
                users.directory()
                        .authenticate(users, LoginMechanism.LDAP, "ops", HttpBrokerFixture.PASSWORD)
                        .get(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .name());

        assertFalse(login.isDone());
        directory.release();
        login.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Test
    void shouldShareALookupAndCachePasswordsButNoTokens() throws Exception {
        DirectoryAuthenticator logins = new DirectoryAuthenticator(directory.settings(Duration.ofHours(1)));
        directory.hang();
        List<CompletableFuture<User>> results = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            results.add(logins.authenticate(Users.none(), LoginMechanism.LDAP, "alice", SECRET));
        }
        directory.release();
        results.forEach(CompletableFuture::join);
        logins.authenticate(Users.none(), LoginMechanism.OIDC, "", SECRET).get();
        assertEquals(2, directory.lookupCount());

        directory.remove(SECRET);

        assertEquals(
                "alice",
                logins.authenticate(Users.none(), LoginMechanism.LDAP, "alice", SECRET)
                        .get()
                        .name());
        assertTrue(isRefusal(logins.authenticate(Users.none(), LoginMechanism.LDAP, "alice", "wrong")));
        assertTrue(isRefusal(logins.authenticate(Users.none(), LoginMechanism.OIDC, "", SECRET)));
    }

    private static boolean isRefusal(CompletableFuture<User> login) {
        return DirectoryAuthenticator.isRefusal(
                assertThrows(ExecutionException.class, () -> login.get(TIMEOUT_MS, TimeUnit.MILLISECONDS)));
    }

    @Test
    void shouldBoundTheLookupsThatWait() {
        DirectoryAuthenticator logins = new DirectoryAuthenticator(directory.settings(Duration.ZERO));
        directory.hang();
        for (int i = 0; i < 8 + 256; i++) {
            assertFalse(logins.authenticate(Users.none(), LoginMechanism.LDAP, "alice", "guess" + i)
                    .isDone());
        }

        assertFalse(isRefusal(logins.authenticate(Users.none(), LoginMechanism.LDAP, "alice", SECRET)));
    }

    @Test
    void shouldKeepAndResumeAConnectionWhileTheDirectoryIsDown() throws Exception {
        try (DroppingBalancer network = new DroppingBalancer(broker.broker().port(), 0);
                JMSContext context = new EponaConnectionFactory(broker.uri(network.address(), LDAP))
                        .createContext("alice", SECRET, JMSContext.CLIENT_ACKNOWLEDGE)) {
            context.createProducer().send(context.createQueue("orders"), "first");
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            Message first = consumer.receive(TIMEOUT_MS);
            directory.setDown(true);
            broker.assertFails("EPONA-1021", LDAP, "alice", SECRET);

            HttpBrokerFixture.addUser(files.resolve("users.txt"), "another");
            broker.broker().reload();
            network.cut();

            context.createProducer().send(context.createQueue("orders"), "second");
            first.acknowledge();
            assertEquals("second", consumer.receive(TIMEOUT_MS).getBody(String.class));
            assertContains("resumed=true directory=ldap roles=shop", broker.log());
        }
    }

    @Test
    void shouldAcceptRevokedCredentialsOnlyForTheConnectionThatHasThem() throws Exception {
        UUID id = UUID.randomUUID();
        try (HandshakeClient first = handshakeClient()) {
            assertNull(first.logIn(id, "alice", SECRET));
            assertNull(first.hello(id));
            directory.remove(SECRET);

            try (HandshakeClient wrong = handshakeClient()) {
                assertEquals(ErrorCode.AUTHENTICATION_FAILED, wrong.logIn(id, "alice", "wrong"));
            }
            try (HandshakeClient another = handshakeClient()) {
                assertNull(another.logIn(id, "alice", SECRET));
                assertEquals(ErrorCode.HANDSHAKE_TIMEOUT, another.hello(UUID.randomUUID()));
            }
            try (HandshakeClient same = handshakeClient()) {
                assertNull(same.logIn(id, "alice", SECRET));
                assertNull(same.hello(id));
            }
        }
    }

    @Test
    void shouldLetNoOtherUserResumeAConnection() throws Exception {
        directory.add("bob's secret", "bob", "shop");
        UUID id = UUID.randomUUID();
        try (HandshakeClient alice = handshakeClient();
                HandshakeClient bob = handshakeClient()) {
            assertNull(alice.logIn(id, "alice", SECRET));
            assertNull(alice.hello(id));
            assertNull(bob.logIn(id, "bob", "bob's secret"));

            assertEquals(ErrorCode.AUTHENTICATION_FAILED, bob.hello(id));
        }
    }

    @Test
    void shouldWaitForARenewedTokenFileAfterARestart() throws Exception {
        Path file = Files.writeString(files.resolve("token"), SECRET + "\n");
        try (JMSContext context = broker.connect("&tokenFile=" + file, null, null)) {
            assertSendsAndReceives(context);
            directory.remove(SECRET);
            broker.restart();
            directory.awaitLookups(2);

            directory.add("renewed", "alice", "shop");
            Files.writeString(file, "renewed");

            assertSendsAndReceives(context);
        }
    }

    @Test
    void shouldApplyTheRolesOfANewTokenOnResume() throws Exception {
        Path file = Files.writeString(files.resolve("token"), SECRET);
        try (DroppingBalancer network = new DroppingBalancer(broker.broker().port(), 0);
                JMSContext context = new EponaConnectionFactory(broker.uri(network.address(), "&tokenFile=" + file))
                        .createContext()) {
            assertSendsAndReceives(context);
            directory.add("demoted", "alice");
            Files.writeString(file, "demoted");

            network.cut();

            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> context.createProducer().send(context.createQueue("orders"), "denied"));
            assertContains("resumed=true directory=oidc roles=\"\"", broker.log());
        }
    }

    @Test
    void shouldNameATokenFileThatIsMissing() {
        Path file = files.resolve("absent");

        assertContains("file=" + file, broker.assertFails("EPONA-6001", "&tokenFile=" + file, null, null));
    }
}
