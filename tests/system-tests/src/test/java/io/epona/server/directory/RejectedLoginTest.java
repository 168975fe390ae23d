package io.epona.server.directory;

import static io.epona.server.directory.DirectoryBroker.TIMEOUT_MS;
import static io.epona.server.directory.DirectoryBroker.assertContains;
import static io.epona.server.directory.DirectoryBroker.assertSendsAndReceives;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.system.proxy.DroppingBalancer;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many of an application's logins reach the broker. The directory counts them, since the broker caches none. */
@Extended
class RejectedLoginTest {
    private static final String LDAP = "&authentication=ldap";
    private static final String SECRET = "alice's secret";
    private static final String REPEATED = "not tried again";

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
    void shouldAskOnceForAWrongPasswordAndAcceptTheRightOneAtOnce() throws Exception {
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri(LDAP), "alice", "stale");

        assertThrows(JMSSecurityException.class, factory::createConnection);
        JMSException repeated = assertThrows(JMSSecurityException.class, factory::createQueueConnection);
        assertThrows(JMSSecurityRuntimeException.class, () -> factory.createContext("alice", "stale"));

        assertEquals(1, directory.lookupCount());
        assertEquals("EPONA-6001", repeated.getErrorCode());
        assertFalse(repeated.getMessage().contains("stale"), repeated.getMessage());
        factory.setPassword(SECRET);
        factory.createConnection().close();
    }

    @Test
    void shouldRememberARejectedPasswordOfTheUsersFile() throws Exception {
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri(""), "ops", "stale");

        assertFalse(failureOf(factory).getMessage().contains(REPEATED));

        assertContains(REPEATED, failureOf(factory).getMessage());
        factory.createConnection("ops", HttpBrokerFixture.PASSWORD).close();
    }

    @Test
    void shouldShareARejectionAmongTheFactoriesOfARuntime() throws Exception {
        try (EponaRuntime runtime = new EponaRuntime()) {
            failureOf(new EponaConnectionFactory(broker.uri(LDAP), "alice", "stale").with(runtime));
            EponaXAConnectionFactory other =
                    new EponaXAConnectionFactory(broker.uri(LDAP + "&clientId=other"), "alice", "stale").with(runtime);

            assertThrows(JMSSecurityRuntimeException.class, other::createXAContext);

            assertEquals(1, directory.lookupCount());
        }
    }

    @Test
    void shouldAskTwiceForAnAdministrator() {
        for (int i = 0; i < 4; i++) {
            assertThrows(JMSSecurityException.class, () -> EponaAdmin.connect(broker.uri(LDAP), "alice", "stale"));
        }

        assertEquals(2, directory.lookupCount());
    }

    @Test
    void shouldTryARenewedTokenAtOnce() throws Exception {
        Path file = Files.writeString(files.resolve("token"), "expired");
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri("&tokenFile=" + file));
        failureOf(factory);
        assertEquals("EPONA-6001", failureOf(factory).getErrorCode());
        assertEquals(1, directory.lookupCount());

        Files.writeString(file, SECRET);

        factory.createConnection().close();
    }

    @Test
    void shouldNotRememberAnOutageOfTheDirectory() throws Exception {
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri(LDAP), "alice", SECRET);
        directory.setDown(true);
        assertEquals("EPONA-1021", failureOf(factory).getErrorCode());

        directory.setDown(false);

        factory.createConnection().close();
    }

    @Test
    void shouldResumeAConnectionWhosePasswordIsRejectedForNewOnes() throws Exception {
        try (DroppingBalancer network = balancer()) {
            EponaConnectionFactory factory =
                    new EponaConnectionFactory(broker.uri(network.address(), LDAP), "alice", SECRET);
            try (JMSContext context = factory.createContext()) {
                assertSendsAndReceives(context);
                directory.remove(SECRET);
                assertEquals("EPONA-6001", failureOf(factory).getErrorCode());

                network.cut();

                assertSendsAndReceives(context);
            }
        }
    }

    @Test
    void shouldRememberTheRejectionOfAReconnect() throws Exception {
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri(LDAP), "alice", SECRET);
        CompletableFuture<JMSException> failure = new CompletableFuture<>();
        try (Connection connection = factory.createConnection()) {
            connection.setExceptionListener(failure::complete);
            connection.start();
            directory.remove(SECRET);
            broker.restart();
            assertEquals(
                    "EPONA-6001", failure.get(TIMEOUT_MS, TimeUnit.MILLISECONDS).getErrorCode());

            assertContains(REPEATED, failureOf(factory).getMessage());
        }
    }

    @Test
    void shouldWaitForARejectionThatIsDelayedBeyondTheConnectTimeout() throws Exception {
        int earlierCount = 5;
        for (int i = 0; i < earlierCount; i++) {
            broker.assertFails("EPONA-6001", LDAP, "alice", "stale");
        }
        try (DroppingBalancer first = balancer();
                DroppingBalancer second = balancer()) {
            String uri = broker.uri(first.address() + "," + second.address(), LDAP + "&connectTimeoutMs=1500ms");

            JMSException failure = failureOf(new EponaConnectionFactory(uri, "alice", "stale"));

            assertEquals("EPONA-6001", failure.getErrorCode(), failure::toString);
            assertEquals(earlierCount + 1, directory.lookupCount());
        }
    }

    @Test
    void shouldNotRepeatALoginWithoutAResponse() throws Exception {
        try (DroppingBalancer first = balancer();
                DroppingBalancer second = balancer()) {
            String uri = broker.uri(first.address() + "," + second.address(), LDAP + "&connectTimeoutMs=4s");
            directory.hang();

            JMSException failure = failureOf(new EponaConnectionFactory(uri, "alice", SECRET));

            assertEquals("EPONA-1013", failure.getErrorCode());
            assertEquals(2, failure.getMessage().split("no response").length, failure::toString);
        }
    }

    @Test
    void shouldNotRepeatAnLdapLoginThatIsCutOff() throws Exception {
        try (DroppingBalancer network = balancer()) {
            EponaConnectionFactory factory =
                    new EponaConnectionFactory(broker.uri(network.address(), LDAP), "alice", SECRET);
            directory.hang();
            CompletableFuture<JMSException> failure =
                    CompletableFuture.supplyAsync(() -> failureOf(factory), task -> new Thread(task).start());
            DirectoryBroker.await(() -> directory.lookupCount() == 1, "lookup starts");

            network.cut();

            assertContains(
                    "login was cut off",
                    failure.get(TIMEOUT_MS, TimeUnit.MILLISECONDS).getMessage());
            directory.release();
            factory.createConnection().close();
        }
    }

    private DroppingBalancer balancer() throws Exception {
        return new DroppingBalancer(broker.broker().port(), 0);
    }

    private static JMSException failureOf(EponaConnectionFactory factory) {
        return assertThrows(JMSException.class, factory::createConnection);
    }
}
