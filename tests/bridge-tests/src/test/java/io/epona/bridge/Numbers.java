package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.Collections;
import java.util.Enumeration;
import java.util.function.Supplier;

/** Messages whose text is a number. */
public final class Numbers {
    private Numbers() {}

    public static void send(ConnectionFactory factory, String queue, int from, int to) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (int i = from; i < to; i++) {
                producer.send(session.createTextMessage(Integer.toString(i)));
            }
            session.commit();
        }
    }

    /** Waits until a browser shows so many messages. */
    static void awaitQueued(ConnectionFactory factory, String queue, int count, Supplier<String> context)
            throws Exception {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Await.until(() -> browse(session, queue) == count, Await.TIMEOUT_MS, context);
        }
    }

    private static int browse(Session session, String queue) throws JMSException {
        try (QueueBrowser browser = session.createBrowser(session.createQueue(queue))) {
            Enumeration<?> messages = browser.getEnumeration();
            return Collections.list(messages).size();
        } catch (InvalidDestinationException _) {
            // Artemis deletes an empty queue that it has created automatically, even just after createBrowser.
            return 0;
        }
    }

    /** Receives the numbers from 0 on, which must each arrive once and in order. */
    public static void assertReceived(ConnectionFactory factory, String queue, int count, Supplier<String> context)
            throws JMSException {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            for (int i = 0; i < count; i++) {
                TextMessage message = (TextMessage) consumer.receive(Await.TIMEOUT_MS);
                assertEquals(Integer.toString(i), message == null ? null : message.getText(), context);
            }
            assertNull(consumer.receiveNoWait(), context);
            session.commit();
        }
    }
}
