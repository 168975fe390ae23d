package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/** An application and an administrator. Its sends are transacted. */
final class ScalingClient implements AutoCloseable {
    private static final long TIMEOUT_MS = 30_000;

    final EponaAdmin admin;
    final Session session;
    private final Connection connection;
    private final MessageProducer producer;

    /** Never acknowledges. */
    private final Session holding;

    private MessageConsumer holder;

    ScalingClient(String uri) throws JMSException {
        admin = EponaAdmin.connect(uri);
        connection = new EponaConnectionFactory(uri).createConnection();
        connection.start();
        session = connection.createSession(Session.SESSION_TRANSACTED);
        holding = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        producer = session.createProducer(null);
    }

    Topic topic(String name) throws JMSException {
        return session.createTopic(name);
    }

    Queue queue(String name) throws JMSException {
        return session.createQueue(name);
    }

    /** Sends and commits a message with one property. */
    void send(Destination destination, String property, String value) throws JMSException {
        Message message = session.createMessage();
        message.setStringProperty(property, value);
        producer.send(destination, message);
        session.commit();
    }

    void send(Destination destination) throws JMSException {
        send(destination, "desk", "none");
    }

    /** Opens a consumer for one receive, as {@code JmsTemplate} does. */
    void receive(Destination destination, String selector) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(destination, selector)) {
            assertNotNull(consumer.receive(TIMEOUT_MS));
            session.commit();
        }
    }

    /** Sends a message of a new group, and keeps it unacknowledged. */
    void holdGroup(String group) throws JMSException {
        send(queue("grouped"), "JMSXGroupID", group);
        holder = holder == null ? holding.createConsumer(queue("grouped")) : holder;
        assertNotNull(holder.receive(TIMEOUT_MS));
    }

    /** Leaves a durable subscription without a consumer. */
    void subscribe(String topic, String name, String selector) throws JMSException {
        session.createSharedDurableConsumer(topic(topic), name, selector).close();
    }

    /** Leaves a consumer open. */
    void listen(Destination destination, String selector) throws JMSException {
        holding.createConsumer(destination, selector);
    }

    @Override
    public void close() throws JMSException {
        try {
            connection.close();
        } finally {
            admin.close();
        }
    }
}
