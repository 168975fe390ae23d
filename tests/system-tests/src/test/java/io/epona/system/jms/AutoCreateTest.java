package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.DestinationSettings;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A broker that creates no queues and topics on first use. */
class AutoCreateTest extends JmsTest {
    private boolean isAutoCreated = true;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).destinations(DestinationSettings.DEFAULT.autoCreated(isAutoCreated));
    }

    private void turnOff() throws Exception {
        isAutoCreated = false;
        restartBroker();
    }

    @Test
    void shouldRejectUnknownDestinations() throws Exception {
        turnOff();
        try (Connection connection = connect("c")) {
            Session session = connection.createSession();
            Queue queue = session.createQueue("missing");
            Topic topic = session.createTopic("missing");
            List<Executable> calls = List.of(
                    () -> session.createProducer(queue).send(session.createMessage()),
                    () -> session.createProducer(topic).send(session.createMessage()),
                    () -> sendNonPersistent(session, queue),
                    () -> sendNonPersistent(session, topic),
                    () -> session.createConsumer(queue),
                    () -> session.createConsumer(topic),
                    () -> session.createSharedConsumer(topic, "s"),
                    () -> session.createDurableConsumer(topic, "s"),
                    () -> session.createBrowser(queue));
            for (Executable call : calls) {
                InvalidDestinationException e = assertThrows(InvalidDestinationException.class, call);
                assertEquals("EPONA-2001", e.getErrorCode());
                assertTrue(e.getMessage().contains("=missing"), e.getMessage());
                assertTrue(e.getMessage().contains("setting=destinations.autoCreate"), e.getMessage());
            }
            Session transacted = connection.createSession(true, Session.SESSION_TRANSACTED);
            transacted.createProducer(queue).send(transacted.createMessage());
            assertThrows(TransactionRolledBackException.class, transacted::commit);
        }
    }

    private static void sendNonPersistent(Session session, Destination destination) throws JMSException {
        session.createProducer(destination).send(session.createMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
    }

    @Test
    void shouldReportANonPersistentSendToAQueueThatWasDeletedMeanwhile() throws Exception {
        turnOff();
        try (Connection connection = connectWithWarnings();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            CompletableFuture<JMSException> reported = new CompletableFuture<>();
            connection.setExceptionListener(reported::complete);
            Session session = connection.createSession();
            Queue queue = session.createQueue("q");
            admin.createQueue("q");
            sendNonPersistent(session, queue);
            admin.deleteQueue("q", true);

            // It returns, since it does not wait for the broker.
            sendNonPersistent(session, queue);

            JMSException drop = reported.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertEquals("EPONA-2001", drop.getErrorCode());
            assertThrows(InvalidDestinationException.class, () -> sendNonPersistent(session, queue));
        }
    }

    @Test
    void shouldOnlyCountARejectedNonPersistentSendByDefault() throws Exception {
        turnOff();
        try (Connection connection = connect();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            CompletableFuture<JMSException> reported = new CompletableFuture<>();
            connection.setExceptionListener(reported::complete);
            Session session = connection.createSession();
            Queue queue = session.createQueue("q");
            admin.createQueue("q");
            sendNonPersistent(session, queue);
            admin.deleteQueue("q", true);

            sendNonPersistent(session, queue);

            // The rejection of a persistent send arrives behind the other one.
            assertThrows(
                    InvalidDestinationException.class,
                    () -> session.createProducer(queue).send(session.createMessage()));
            assertEquals(1, EponaJms.warningCount(connection));
            assertFalse(reported.isDone());
        }
    }

    @Test
    void shouldStillCreateTheDeadLetterQueue() throws Exception {
        try (Connection connection = connect();
                Session session = connection.createSession()) {
            session.createProducer(session.createQueue("q")).send(session.createMessage());
        }
        turnOff();
        try (Connection connection = connect();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageConsumer consumer = session.createConsumer(session.createQueue("q"));
            for (int i = 0; i < 10; i++) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
                session.rollback();
            }
            assertNotNull(session.createConsumer(session.createQueue("DLQ.q")).receive(TIMEOUT_MS));
        }
    }

    @Test
    void shouldUseExistingDestinations() throws Exception {
        try (Connection connection = connect("c")) {
            Session session = connection.createSession();
            session.createConsumer(session.createQueue("q")).close();
            session.createDurableConsumer(session.createTopic("t"), "s").close();
        }
        turnOff();
        try (Connection connection = connect("c")) {
            Session session = connection.createSession();
            TemporaryQueue temporary = session.createTemporaryQueue();
            MessageConsumer pattern = session.createConsumer(session.createTopic("*"));
            List<MessageConsumer> consumers = List.of(
                    session.createConsumer(session.createQueue("q")),
                    session.createConsumer(temporary),
                    session.createConsumer(session.createTopic("t")),
                    session.createDurableConsumer(session.createTopic("t"), "s"),
                    pattern);
            session.createProducer(session.createQueue("q")).send(session.createMessage());
            session.createProducer(session.createTopic("t")).send(session.createMessage());
            session.createProducer(temporary).send(session.createMessage());
            for (MessageConsumer consumer : consumers) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }
        }
    }
}
