package io.epona.jms;

import io.epona.jms.destination.EponaTopic;
import io.epona.jms.errors.JmsErrors;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/** What Epona adds to the Jakarta Messaging API. */
public final class EponaJms {
    /**
     * A session mode, for {@code createSession} and {@code createContext}: {@link jakarta.jms.Message#acknowledge}
     * acknowledges that message alone, in any order, and returns once this is durable. What is not acknowledged comes again
     * after {@code recover}, and when the session is closed.
     */
    public static final int INDIVIDUAL_ACKNOWLEDGE = 101;

    private EponaJms() {}

    /**
     * The same topic, for a subscription that begins in the past: it gets what the broker has kept of it since then, and then
     * what comes. A durable subscription that exists goes on where it is.
     *
     * @param point {@code start}, {@code end}, a time such as {@code 2026-12-19T10:00:00Z}, an age such as {@code -2h}, or the
     *     id of a message
     * @throws jakarta.jms.InvalidDestinationException if the topic is another provider's, or the point is none of these
     */
    public static Topic beginningAt(Topic topic, String point) throws JMSException {
        if (Destinations.require(topic) instanceof EponaTopic own) {
            return Destinations.named(point, own::from);
        }
        throw JmsErrors.of(ErrorCode.INVALID_DESTINATION, "destination is not a topic: destination=" + topic);
    }

    /**
     * Whether a connection is connected to a broker right now, for health checks. False while it reconnects, after it has failed
     * and once it is closed. Never blocks. A broker that stops responding is noticed after three heartbeats.
     *
     * @param connection created by one of Epona's factories, not a pool's wrapper; start it first, because the broker drops the
     *     socket of a connection that has never been used
     * @throws IllegalArgumentException if the connection is a wrapper or another provider's
     */
    public static boolean isConnected(Connection connection) {
        Connection unwrapped = connection instanceof EponaXAConnection xa ? xa.connection() : connection;
        if (unwrapped instanceof EponaConnection own) {
            return own.link().isConnected();
        }
        throw new IllegalArgumentException(
                "connection is a wrapper or another provider's: create it with an Epona factory: connection="
                        + connection);
    }

    /**
     * Whether the broker has stored a persistent message: for a send that failed without an answer, from which nobody knows
     * whether to send again. Ask once the session that sent it is closed. The broker searches its log, which has the messages
     * that wait, and those that were consumed or expired for as long as their destination retains them ({@code retentionMs}).
     *
     * @param connection to the same broker; is in use from now on, so that its client id can no longer be set
     * @param messageId the {@code JMSMessageID}, which the message has even if its send failed
     * @throws jakarta.jms.IllegalStateException if the broker is in memory, and has no log
     */
    public static boolean isStored(Connection connection, String messageId) throws JMSException {
        if (messageId == null) {
            throw JmsErrors.of(ErrorCode.INVALID_MESSAGE, "message has no id");
        }
        try (Session session = connection.createSession()) {
            if (session instanceof EponaSession own) {
                return own.core().link().administration().isStored(messageId);
            }
        }
        throw JmsErrors.of(ErrorCode.NOT_SUPPORTED, "connection is another provider's: connection=" + connection);
    }
}
