package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One message of each body type, with all headers that must survive. */
final class SampleMessages {
    static final int COUNT = 7;

    private static final long TIME_TO_LIVE_MS = TimeUnit.HOURS.toMillis(1);
    private static final int PRIORITY = 7;
    private static final String TEXT = "gr\u00fc\u00dfe \ud83d\udc0e";

    /** Above the size from which Artemis streams a body. */
    private static final byte[] LARGE = "0123456789".repeat(30_000).getBytes(StandardCharsets.US_ASCII);

    private SampleMessages() {}

    /** The bridge's class path lacks this class, so it could not deserialize one. */
    record Invoice(int amount) implements Serializable {}

    /** @return the expiration of the first */
    static long send(ConnectionFactory factory, String queue) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            BytesMessage bytes = session.createBytesMessage();
            bytes.writeBytes(LARGE);
            MapMessage map = session.createMapMessage();
            map.setShort("short", (short) 3);
            map.setBytes("bytes", new byte[] {1, 2});
            StreamMessage stream = session.createStreamMessage();
            stream.writeChar('c');
            stream.writeObject(null);
            stream.writeDouble(1.5);
            List<Message> messages = List.of(
                    session.createTextMessage(TEXT),
                    bytes,
                    map,
                    stream,
                    session.createObjectMessage(new Invoice(42)),
                    session.createMessage(),
                    session.createTextMessage());
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (Message message : messages) {
                message.setJMSCorrelationID("order-1");
                message.setJMSType("invoice");
                message.setJMSReplyTo(session.createQueue("replies"));
                message.setStringProperty("JMSXGroupID", "customer");
                message.setIntProperty("JMSXGroupSeq", 2);
                message.setByteProperty("small", (byte) 1);
                message.setLongProperty("big", Long.MAX_VALUE);
                producer.send(message, DeliveryMode.PERSISTENT, PRIORITY, TIME_TO_LIVE_MS);
            }
            session.commit();
            return messages.getFirst().getJMSExpiration();
        }
    }

    static void assertQueued(ConnectionFactory factory, String queue, long expirationMs) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            assertEquals(TEXT, ((TextMessage) next(consumer, expirationMs)).getText());
            assertArrayEquals(LARGE, next(consumer, expirationMs).getBody(byte[].class));
            MapMessage map = (MapMessage) next(consumer, expirationMs);
            assertEquals((short) 3, map.getObject("short"));
            assertArrayEquals(new byte[] {1, 2}, map.getBytes("bytes"));
            StreamMessage stream = (StreamMessage) next(consumer, expirationMs);
            assertEquals(
                    Arrays.asList('c', null, 1.5),
                    Arrays.asList(stream.readObject(), stream.readObject(), stream.readObject()));
            assertEquals(new Invoice(42), ((ObjectMessage) next(consumer, expirationMs)).getObject());
            assertFalse(next(consumer, expirationMs) instanceof TextMessage);
            assertNull(((TextMessage) next(consumer, expirationMs)).getText());
            session.rollback();
        }
    }

    private static Message next(MessageConsumer consumer, long expirationMs) throws JMSException {
        Message message = consumer.receive(Await.TIMEOUT_MS);
        assertNotNull(message);
        assertEquals(
                List.of(
                        "order-1",
                        "invoice",
                        "replies",
                        "customer",
                        2,
                        (byte) 1,
                        Long.MAX_VALUE,
                        PRIORITY,
                        DeliveryMode.PERSISTENT),
                Arrays.asList(
                        message.getJMSCorrelationID(),
                        message.getJMSType(),
                        ((Queue) message.getJMSReplyTo()).getQueueName(),
                        message.getStringProperty("JMSXGroupID"),
                        message.getIntProperty("JMSXGroupSeq"),
                        message.getObjectProperty("small"),
                        message.getObjectProperty("big"),
                        message.getJMSPriority(),
                        message.getJMSDeliveryMode()));
        assertEquals(expirationMs, message.getJMSExpiration(), TIME_TO_LIVE_MS / 10.0);
        assertTrue(message.getStringProperty("EponaBridgeMessageID").startsWith("ID:"));
        return message;
    }
}
