package io.epona.jms.message;

import jakarta.jms.JMSException;

/** The session's action when the application acknowledges a message that the session delivered. */
@FunctionalInterface
public interface MessageAcknowledgeCallback {
    /**
     * Acknowledges according to the session's mode.
     *
     * @throws JMSException if the session is closed or the acknowledgement failed
     */
    void acknowledge() throws JMSException;
}
