package io.epona.perf.load;

import io.epona.perf.provider.ConnectionSupplier;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;

/** Fills a destination with persistent messages before a measurement. */
public final class DestinationPreloader {
    /** Large enough to amortize the commit, and small enough for brokers to keep a transaction in memory. */
    private static final int BATCH = 500;

    private DestinationPreloader() {}

    /** Creates the destination to fill. */
    @FunctionalInterface
    public interface DestinationSupplier {
        /** Returns the queue or topic, created with this session. */
        Destination of(Session session) throws JMSException;
    }

    /** Creates the messages to send. */
    @FunctionalInterface
    public interface MessageSupplier {
        /** Creates the message with this number, counted from 0. */
        Message make(Session session, long number) throws JMSException;
    }

    /**
     * Sends messages in transactions.
     *
     * @param samples the number of message ids to return
     * @return the ids of that many evenly spaced messages
     */
    public static List<String> fill(
            ConnectionSupplier connector,
            DestinationSupplier destination,
            MessageSupplier recipe,
            long count,
            int samples)
            throws JMSException {
        List<String> ids = new ArrayList<>();
        Connection connection = connector.connect();
        try {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(destination.of(session));
            for (long number = 0; number < count; number++) {
                Message message = recipe.make(session, number);
                producer.send(message);
                if (number * samples / count == ids.size()) {
                    ids.add(message.getJMSMessageID());
                }
                if (number % BATCH == 0) {
                    session.commit();
                }
            }
            session.commit();
            return ids;
        } finally {
            connection.close();
        }
    }
}
