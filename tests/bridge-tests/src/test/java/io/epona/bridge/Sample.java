package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageEOFException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A message that a test has sent, as it is to arrive.
 *
 * @param name the value of its property {@link #NAME}
 * @param body null for none, or a string, a byte buffer, a map, a list or an object
 * @param properties some of those that it must have
 */
record Sample(String name, Object body, Map<String, Object> properties) {
    static final String NAME = "sample";
    static final String CORRELATION_ID = "order-1";
    static final String REPLY_TO = "replies";

    /** Receives the samples, which must each arrive once, whole and in order. */
    static void assertReceived(ConnectionFactory factory, String queue, List<Sample> samples, Supplier<String> context)
            throws JMSException {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            for (Sample sample : samples) {
                sample.assertIs(
                        consumer.receive(Await.TIMEOUT_MS),
                        () -> "queue=" + queue + " sample=" + sample.name() + "\n" + context.get());
            }
            assertNull(consumer.receiveNoWait(), context);
        }
    }

    void assertIs(Message message, Supplier<String> context) throws JMSException {
        assertNotNull(message, context);
        assertEquals(name, message.getStringProperty(NAME), context);
        assertEquals(body, bodyOf(message), context);
        assertEquals(CORRELATION_ID, message.getJMSCorrelationID(), context);
        assertEquals(REPLY_TO, ((Queue) message.getJMSReplyTo()).getQueueName(), context);
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            assertEquals(property.getValue(), message.getObjectProperty(property.getKey()), context);
        }
    }

    private static Object bodyOf(Message message) throws JMSException {
        if (message instanceof TextMessage text) {
            return text.getText();
        } else if (message instanceof BytesMessage bytes) {
            // The brokers make an empty bytes message of an AMQP message without a body.
            return bytes.getBodyLength() == 0 ? null : ByteBuffer.wrap(bytes.getBody(byte[].class));
        } else if (message instanceof StreamMessage stream) {
            return values(stream);
        }
        return message instanceof MapMessage || message instanceof ObjectMessage ? message.getBody(Object.class) : null;
    }

    private static List<Object> values(StreamMessage stream) throws JMSException {
        List<Object> values = new ArrayList<>();
        try {
            while (true) {
                values.add(stream.readObject());
            }
        } catch (MessageEOFException _) {
            return values;
        }
    }
}
