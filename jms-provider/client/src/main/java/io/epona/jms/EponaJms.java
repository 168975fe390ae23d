package io.epona.jms;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.facade.DestinationValidator;
import io.epona.jms.facade.EponaConnection;
import io.epona.jms.facade.EponaSession;
import io.epona.jms.facade.SessionModeValidator;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/** Epona's extensions to the Jakarta Messaging API. */
public final class EponaJms {
    /**
     * A session mode for {@code createSession} and {@code createContext}: {@link jakarta.jms.Message#acknowledge}
     * acknowledges only that message, in any order, and returns once the acknowledgement is durable. Unacknowledged
     * messages are redelivered after {@code recover} and when the session is closed.
     */
    public static final int INDIVIDUAL_ACKNOWLEDGE = SessionModeValidator.INDIVIDUAL_ACKNOWLEDGE;

    private EponaJms() {}

    /**
     * Returns the topic with a start position. A new subscription to it first receives the retained messages from that
     * position on, then live ones. An existing durable subscription keeps its position.
     *
     * @param point {@code start}, {@code end}, a time such as {@code 2026-12-19T10:00:00Z}, an age such as {@code -2h},
     *     or a message id
     * @throws jakarta.jms.InvalidDestinationException if the topic is another provider's, or the position is invalid
     */
    public static Topic beginningAt(Topic topic, String point) throws JMSException {
        return DestinationValidator.withStartPosition(topic, point);
    }

    /**
     * Whether a connection is connected to a broker right now, for health checks. False while it reconnects, after it
     * has failed and once it is closed. Never blocks. A broker that stops responding is noticed after three heartbeats.
     *
     * @param connection created by one of Epona's factories, not a pool's wrapper; start it first, because the broker
     *     drops the socket of a connection that has never been used
     * @throws IllegalArgumentException if the connection is a wrapper or another provider's
     */
    public static boolean isConnected(Connection connection) {
        return requireOwn(connection).isConnected();
    }

    /**
     * Returns how many warnings a connection has logged. A warning is an error that no call could throw and that leaves
     * the connection usable, such as the rejection of a non-persistent message after its send has returned. Never
     * blocks.
     *
     * @throws IllegalArgumentException if the connection is a pool's wrapper or another provider's
     */
    public static long warningCount(Connection connection) {
        return requireOwn(connection).warningCount();
    }

    private static EponaConnection requireOwn(Connection connection) {
        if (connection instanceof EponaConnection own) {
            return own;
        }
        throw new IllegalArgumentException(
                "connection is a wrapper or another provider's: create it with an Epona factory: connection="
                        + connection);
    }

    /**
     * Whether the broker has stored a persistent message. Use it after a send failed with an unknown outcome, to decide
     * whether to resend. Close the sending session first. The broker searches its log, which holds the pending
     * messages, and consumed or expired ones until they are compacted away and their destination no longer retains them
     * ({@code retentionMs}).
     *
     * @param connection to the same broker; this call counts as a use, so its client id can no longer be set
     * @param sent the message that was passed to the send, which sets its headers even if it fails
     * @return false only if the log is complete since the message's {@code JMSTimestamp}
     * @throws JMSException with the code {@code EPONA-4003} if the broker cannot know
     * @throws jakarta.jms.IllegalStateException if the broker runs in memory and has no log
     */
    public static boolean isStored(Connection connection, Message sent) throws JMSException {
        if (sent.getJMSDeliveryMode() != DeliveryMode.PERSISTENT) {
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "log has no record of a non-persistent message: messageId=" + sent.getJMSMessageID());
        }
        String sentTo = sent.getJMSDestination() instanceof EponaDestination own
                ? (own.isQueue() ? "queue://" : "topic://") + own.name()
                : "";
        return isStored(connection, sent.getJMSMessageID(), sentTo, sent.getJMSTimestamp());
    }

    /**
     * Like {@link #isStored(Connection, Message)}, for a message of which only the id is known. Without its send time,
     * the result is false only if the broker has never compacted its log.
     *
     * @param messageId the {@code JMSMessageID}
     * @throws JMSException with the code {@code EPONA-4003} if the broker cannot know
     */
    public static boolean isStored(Connection connection, String messageId) throws JMSException {
        return isStored(connection, messageId, "", 0);
    }

    private static boolean isStored(Connection connection, String messageId, String sentTo, long sentMs)
            throws JMSException {
        if (messageId == null) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_MESSAGE, "message has no id");
        }
        try (Session session = connection.createSession()) {
            if (session instanceof EponaSession own) {
                return own.protocolSession().isStored(messageId, sentTo, sentMs);
            }
        }
        throw JmsExceptionFactory.of(
                ErrorCode.NOT_SUPPORTED, "connection is another provider's: connection=" + connection);
    }
}
