package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bean on a secured broker works as far as it is allowed to, and the server's log has the remedy for the rest. */
@Extended
class BeanDiagnosisTest {
    private static final int TIMEOUT_S = 30;

    @TempDir
    Path directory;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final EponaActivationSpec spec = new EponaActivationSpec();
    private final LoggedWarnings warnings = new LoggedWarnings("io.epona.ra");
    private EponaBroker broker;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        Path users = directory.resolve("users.txt");
        for (String name : List.of("shop", "admin")) {
            UsersFile.add(
                    users,
                    new User(
                            name,
                            ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS),
                            Set.of(name)));
        }
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .users(users)
                .rights(Files.writeString(
                        directory.resolve("rights.txt"), "allow shop receive,create queue://orders\n"))
                .quotas(Files.writeString(directory.resolve("quotas.txt"), "user:shop consumers=2\n"))
                .start();
        server = FakeApplicationServer.start(broker.uri());
        spec.setResourceAdapter(server.adapter());
        spec.setDestination("orders");
        spec.setMaxSessions(1);
        spec.setUserName("shop");
        spec.setPassword("secret");
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
        warnings.close();
    }

    private void activate() throws Exception {
        server.adapter()
                .endpointActivation(
                        new FakeEndpointFactory(
                                server.transactions(), 15, message -> received.add(message.getBody(String.class))),
                        spec);
    }

    private EponaAdmin admin() throws JMSException {
        return EponaAdmin.connect(broker.uri(), "admin", "secret");
    }

    private void assertDelivers() throws InterruptedException {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext("admin", "secret")) {
            context.createProducer().send(context.createQueue("orders"), "order");
        }
        assertEquals("order", received.poll(TIMEOUT_S, TimeUnit.SECONDS), warnings.texts()::toString);
    }

    private void assertWarnsOnce(String start, String remedy) throws InterruptedException {
        assertTrue(
                ConditionPoller.await(
                        () -> !warnings.startingWith(start).isEmpty(), TimeUnit.SECONDS.toMillis(TIMEOUT_S)),
                warnings.texts()::toString);
        List<String> lines = warnings.startingWith(start);
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains(remedy), lines::toString);
    }

    @Test
    void shouldConsumeAndNameTheCommandIfItMayNotConfigureRedelivery() throws Exception {
        spec.setMaximumRedeliveries(3);
        spec.setDeadLetterQueue("failed orders");
        activate();

        assertDelivers();
        assertWarnsOnce(
                "bean's user may not",
                "epona destinations set queue://orders maxDeliveries=4 'deadLetterQueue=failed orders'");
    }

    @Test
    void shouldNameOnlyTheValuesThatItOverwrites() throws Exception {
        try (EponaAdmin admin = admin()) {
            admin.setQueueProperties(
                    "orders", true, Map.of("maxDeliveries", "7", "redeliveryDelayMs", "5", "maxMessages", "9"));
            spec.setUserName("admin");
            spec.setMaxDeliveries(2);
            spec.setRedeliveryDelayMs(5L);
            activate();

            assertWarnsOnce("bean has overwritten", "former={maxDeliveries=7}");
            assertEquals("2", admin.queue("orders").properties().get("maxDeliveries"));
        }
    }

    @Test
    void shouldWorkWithTheSessionsThatTheQuotaAllows() throws Exception {
        spec.setMaxSessions(5);
        activate();

        assertWarnsOnce("bean has fewer sessions", "raise the user's quota");
        assertDelivers();
    }

    @Test
    void shouldNameTheRemedyForAMissingPermission() throws Exception {
        spec.setDestination("payroll");
        activate();

        assertWarnsOnce("bean gets no messages", "permissions file");
    }

    @Test
    void shouldNameTheRemedyForAnInvalidSelector() throws Exception {
        spec.setMessageSelector("a = = 1");
        activate();

        assertWarnsOnce("bean gets no messages", "correct messageSelector");
    }

    @Test
    void shouldConsumeAgainAfterItsQueueWasDeleted() throws Exception {
        activate();
        assertDelivers();
        try (EponaAdmin admin = admin()) {
            admin.deleteQueue("orders", true);
        }

        assertDelivers();
    }

    @Test
    void shouldConsumeAgainOnceARevokedPermissionIsRestored() throws Exception {
        activate();
        assertDelivers();
        Path rights = directory.resolve("rights.txt");
        String granted = Files.readString(rights);
        try (EponaAdmin admin = admin()) {
            Files.writeString(rights, "allow shop receive queue://other\n");
            admin.reload();
            assertTrue(ConditionPoller.await(
                    () -> !warnings.startingWith("bean gets no messages").isEmpty(),
                    TimeUnit.SECONDS.toMillis(TIMEOUT_S)));
            Files.writeString(rights, granted);
            admin.reload();
        }

        assertDelivers();
    }
}
