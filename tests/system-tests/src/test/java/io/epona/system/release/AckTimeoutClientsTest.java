package io.epona.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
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
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The acknowledgement timeout over real sockets, for Qpid JMS, which does not apply it itself. */
@Extended
class AckTimeoutClientsTest {
    private static final long DEADLINE_MS = 30_000;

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
}
