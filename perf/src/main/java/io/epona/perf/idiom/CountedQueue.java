package io.epona.perf.idiom;

import io.epona.perf.provider.ConnectionSupplier;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

/** A queue, and the number of messages that it must hold according to its idiom. Not thread-safe. */
final class CountedQueue {
    private static final int BATCH = 1_000;
    private static final long SURPLUS_WAIT_MS = 50;

    private final ConnectionSupplier connections;
    private final Queue queue;
    private long depth;

    /** Keeps no connection open, because a client might share its socket with those that an idiom opens. */
    CountedQueue(ConnectionSupplier connections, String name) throws JMSException {
        this.connections = connections;
        try (Connection connection = connections.connect()) {
            queue = IdiomClients.session(connection, Session.AUTO_ACKNOWLEDGE).createQueue(name);
        }
    }

    /** The correlation id that {@link #fillTo} gives the message at this position. */
    static String correlationId(long position) {
        return "stale-" + position;
    }

    Queue queue() {
        return queue;
    }

    /** Records that the idiom has added messages or, with a negative number, removed them. */
    void count(long change) {
        depth += change;
    }

    void fillTo(int target) throws JMSException {
        try (Connection connection = connections.connect()) {
            Session session = IdiomClients.session(connection, Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(queue);
            while (depth < target) {
                Message message = IdiomClients.message(session);
                message.setJMSCorrelationID(correlationId(depth));
                producer.send(message);
                if (++depth % BATCH == 0) {
                    session.commit();
                }
            }
            session.commit();
        }
    }

    /** Empties the queue, so that it does not burden later idioms, and throws unless the count was right. */
    void drainAndVerify(long timeoutMs) throws JMSException {
        try (Connection connection = connections.connect()) {
            Session session = IdiomClients.session(connection, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(queue);
            connection.start();
            while (depth > 0) {
                if (consumer.receive(timeoutMs) == null) {
                    throw new JMSException("messages were lost: queue=" + queue + " count=" + depth);
                }
                if (--depth % BATCH == 0) {
                    session.commit();
                }
            }
            if (consumer.receive(SURPLUS_WAIT_MS) != null) {
                throw new JMSException("a message was duplicated or not acknowledged: queue=" + queue);
            }
        }
    }
}
