package io.epona.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.demo.ReleasedClient;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The acknowledgement timeout over real sockets, for clients that do not apply it themselves: the first build, and
 * Qpid JMS.
 */
@Extended
class AckTimeoutClientsTest {
    private static final long DEADLINE_MS = 30_000;

    @TempDir
    private Path directory;

    private EponaBroker broker;
    private JMSContext current;

    @BeforeEach
    void start() throws Exception {
        start(EponaBroker.builder());
    }

    private void start(BrokerBuilder builder) throws Exception {
        broker = builder.inMemory().port(0).amqpPort(0).start();
        current = new EponaConnectionFactory(broker.uri() + "?prefetchMessages=0").createContext();
    }

    @AfterEach
    void stop() {
        current.close();
        broker.close();
    }

    private void send(String... texts) {
        for (String text : texts) {
            current.createProducer().send(current.createQueue("orders"), text);
        }
    }

    /** Call once the consumer has got where it is to hang. */
    private void setTimeout() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.setQueueProperties("orders", true, Map.of("ackTimeoutMs", "200"));
        }
    }

    private void assertRedeliversAndFailsTheCommit(ConnectionFactory factory) throws Exception {
        send("first", "second");
        BlockingQueue<JMSException> failures = new LinkedBlockingQueue<>();
        try (Connection connection = factory.createConnection()) {
            connection.setExceptionListener(failures::add);
            connection.start();
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            Message held = session.createConsumer(session.createQueue("orders")).receive(DEADLINE_MS);
            session.createProducer(session.createQueue("out")).send(held);
            setTimeout();

            JMSException failure = failures.poll(DEADLINE_MS, TimeUnit.MILLISECONDS);
            assertTrue(failure.getMessage().contains("EPONA-3006"), failure.getMessage());
            assertThrows(JMSException.class, session::commit);
        }
        JMSConsumer other = current.createConsumer(current.createQueue("orders"));
        Message again = other.receive(DEADLINE_MS);
        assertEquals("first", again.getBody(String.class));
        assertEquals(2, again.getIntProperty("JMSXDeliveryCount"));
        assertEquals("second", other.receiveBody(String.class, DEADLINE_MS));
        assertNull(current.createConsumer(current.createQueue("out")).receiveNoWait());
    }

    @Test
    void shouldCloseAHungClientOfTheFirstRelease() throws Exception {
        try (ReleasedClient released = ReleasedClient.first(directory)) {
            assertRedeliversAndFailsTheCommit(released.factory(broker.uri()));
        }
    }

    private void sendUrgent(String text) {
        current.createProducer().setPriority(9).send(current.createQueue("orders"), text);
    }

    /** Its prefetch buffer is sorted by priority, so the oldest delivery is not the one at which it hangs. */
    @Test
    void shouldNotCountAMessageThatIsOvertakenInAClientOfTheFirstRelease() throws Exception {
        send("overtaken");
        try (ReleasedClient released = ReleasedClient.first(directory);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            for (int i = 0; i < 2; i++) {
                admin.setQueueProperties("orders", true, Map.of("ackTimeoutMs", "1d"));
                sendUrgent("done");
                hangAtAnUrgentMessage(released, admin);
                try (JMSConsumer urgent = current.createConsumer(current.createQueue("orders"), "JMSPriority = 9")) {
                    assertEquals("poison", urgent.receiveBody(String.class, DEADLINE_MS));
                }
            }
        }

        Message overtaken =
                current.createConsumer(current.createQueue("orders")).receive(DEADLINE_MS);
        assertEquals(2, overtaken.getIntProperty("JMSXDeliveryCount"));
    }

    private void hangAtAnUrgentMessage(ReleasedClient released, EponaAdmin admin) throws Exception {
        BlockingQueue<JMSException> failures = new LinkedBlockingQueue<>();
        try (Connection connection = released.factory(broker.uri()).createConnection()) {
            connection.setExceptionListener(failures::add);
            connection.start();
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            Message first =
                    session.createConsumer(session.createQueue("orders")).receive(DEADLINE_MS);
            assertEquals("done", first.getBody(String.class));
            sendUrgent("poison");
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DEADLINE_MS);
            while (admin.queue("orders").inFlight() < 3) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "messages are not prefetched");
            }
            session.commit();
            setTimeout();

            JMSException failure = failures.poll(DEADLINE_MS, TimeUnit.MILLISECONDS);
            assertTrue(failure.getMessage().contains("EPONA-3006"), failure.getMessage());
        }
    }

    @Test
    void shouldCloseAHungQpidClient() throws Exception {
        assertRedeliversAndFailsTheCommit(new JmsConnectionFactory("amqp://127.0.0.1:" + broker.amqpPort()));
    }

    @Test
    void shouldDetachOnlyTheHungConsumerOfAQpidClient() throws Exception {
        stop();
        start(EponaBroker.builder().amqpDetachOnAckTimeout(true));
        send("first");
        String uri = "failover:(amqp://127.0.0.1:" + broker.amqpPort() + ")";
        try (Connection connection = new JmsConnectionFactory(uri).createConnection();
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.setQueueProperties("other", true, Map.of("maxDeliveries", "1"));
            current.createProducer().send(current.createQueue("other"), "healthy");
            connection.start();
            Session hung = connection.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer detached = hung.createConsumer(hung.createQueue("orders"));
            hung.createProducer(hung.createQueue("out")).send(detached.receive(DEADLINE_MS));
            Session healthy = connection.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer attached = healthy.createConsumer(healthy.createQueue("other"));
            assertNotNull(attached.receive(DEADLINE_MS));

            setTimeout();

            JMSConsumer competitor = current.createConsumer(current.createQueue("orders"));
            assertEquals("first", competitor.receiveBody(String.class, DEADLINE_MS));
            JMSException failure = assertThrows(JMSException.class, hung::commit);
            assertTrue(failure.getMessage().contains("EPONA-3006"), failure.getMessage());
            assertNull(current.createConsumer(current.createQueue("out")).receiveNoWait());
            // Not even the failover transport restores the consumer, which is why the setting is not the default.
            assertThrows(JMSException.class, () -> detached.receive(DEADLINE_MS));
            assertThrows(JMSException.class, healthy::commit);
            assertEquals("healthy", attached.receive(DEADLINE_MS).getBody(String.class));
            healthy.commit();
            assertEquals(0, admin.queue("other").messages());
        }
    }

    @Test
    void shouldFlushTheBatchedAcknowledgementsOfTheFirstReleaseInsteadOfClosingIt() throws Exception {
        send("only");
        try (ReleasedClient released = ReleasedClient.first(directory);
                JMSContext lazy = released.factory(broker.uri()).createContext(JMSContext.DUPS_OK_ACKNOWLEDGE);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            JMSConsumer consumer = lazy.createConsumer(lazy.createQueue("orders"));
            assertEquals("only", consumer.receive(DEADLINE_MS).getBody(String.class));
            assertEquals(1, admin.queue("orders").inFlight());
            setTimeout();

            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DEADLINE_MS);
            while (admin.queue("orders").messages() > 0) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "message is not acknowledged");
            }
            assertNull(consumer.receiveNoWait());
        }
    }
}
