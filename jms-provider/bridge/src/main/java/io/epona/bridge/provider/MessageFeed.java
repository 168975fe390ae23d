package io.epona.bridge.provider;

import jakarta.jms.JMSException;
import jakarta.jms.Message;

/** The messages of a consumer or a browser. It is closed with its session. One thread at a time. */
public interface MessageFeed {
    /**
     * @param timeoutMs 0 for no wait; a browser never waits
     * @return null if there is no message, or the earlier ones must be acknowledged first
     * @throws UndeliverableMessageException if the next message is not to be had. The earlier ones can still be
     *     committed.
     */
    Message receive(long timeoutMs) throws JMSException;

    /** Passes a browser's next message; false at the end. */
    default boolean skip() throws JMSException {
        return receive(0) != null;
    }

    /** Logs a warning if there is a kind of message at which a flow would halt. May open a connection. */
    default void warnOfLimits() throws JMSException {}

    /** Ensures that the session's transaction includes every message that has been received. */
    default void acknowledge() throws JMSException {}

    /**
     * Throws if the broker has closed the consumer at a message.
     *
     * @param timeoutMs for the broker's notice, which may follow a failed commit that it explains
     */
    default void checkDeliverable(long timeoutMs) throws JMSException {}
}
