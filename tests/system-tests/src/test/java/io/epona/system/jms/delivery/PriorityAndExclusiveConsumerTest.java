package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer priorities and exclusive consumers on a queue. */
class PriorityAndExclusiveConsumerTest extends JmsTest {
    private static String next(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(TIMEOUT_MS);
        assertNotNull(message);
        return ((TextMessage) message).getText();
    }

    private static void send(Session session, String... texts) throws JMSException {
        MessageProducer producer = session.createProducer(session.createQueue("orders"));
        for (String text : texts) {
            producer.send(session.createTextMessage(text));
        }
    }

    private Connection connect(int priority) throws JMSException {
        String uri = uri() + "?consumerPriority=" + priority;
        Connection connection = new EponaConnectionFactory(uri).createConnection();
        connection.start();
        return connection;
    }

    @Test
    void shouldServeConsumersWithAHigherPriorityFirst() throws Exception {
        try (Connection near = connect(10);
                Connection far = connect(-10)) {
            Session session = far.createSession();
            MessageConsumer standby = session.createConsumer(session.createQueue("orders"));
            Session working = near.createSession();
            MessageConsumer worker = working.createConsumer(working.createQueue("orders"));
            // A consumer of an empty queue is registered a moment before it is served.
            do {
                send(session, "begin");
            } while (worker.receive(500) == null);
            while (standby.receiveNoWait() != null) {
                // It arrived before the other consumer was served.
            }

            send(session, "1", "2", "3");

            assertEquals("1", next(worker));
            assertEquals("2", next(worker));
            assertEquals("3", next(worker));
            assertNull(standby.receiveNoWait());
            worker.close();
            send(session, "4");
            assertEquals("4", next(standby));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldApplyExclusiveToTheConsumersThatAreOpen(boolean isTopic) throws Exception {
        try (Connection connection = connect();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            Session one = connection.createSession(Session.SESSION_TRANSACTED);
            Session two = connection.createSession();
            Destination orders = isTopic ? one.createTopic("orders") : one.createQueue("orders");
            MessageProducer producer = two.createProducer(orders);
            MessageConsumer first = open(one, orders);
            producer.send(two.createTextMessage("1"));
            assertEquals("1", next(first));
            MessageConsumer second = open(two, orders);

            if (isTopic) {
                admin.setTopicProperties("orders", false, Map.of("exclusive", "true"));
            } else {
                admin.setQueueProperties("orders", false, Map.of("exclusive", "true"));
            }
            producer.send(two.createTextMessage("2"));

            assertNull(second.receiveNoWait());
            assertEquals("2", next(first));
        }
    }

    private static MessageConsumer open(Session session, Destination source) throws JMSException {
        return source instanceof Topic topic
                ? session.createSharedConsumer(topic, "workers")
                : session.createConsumer(source);
    }

    @Test
    void shouldGiveAnExclusiveQueueToOneConsumerAtATime() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties("orders", true, Map.of("exclusive", "true"));
        }
        try (Connection connection = connect();
                Session sending = connection.createSession();
                Session one = connection.createSession(Session.SESSION_TRANSACTED);
                Session two = connection.createSession(Session.SESSION_TRANSACTED)) {
            MessageConsumer first = one.createConsumer(one.createQueue("orders"));
            MessageConsumer second = two.createConsumer(two.createQueue("orders"));
            send(sending, "1", "2", "3");
            assertEquals("1", next(first));
            assertNull(second.receiveNoWait());

            restartBroker();
            assertEquals("2", next(first));
            first.close();
            assertNull(second.receiveNoWait(), "the first one has yet to settle what it had");
            one.commit();

            assertEquals("3", next(second));
            two.commit();
        }
    }
}
