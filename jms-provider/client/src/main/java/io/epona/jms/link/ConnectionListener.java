package io.epona.jms.link;

import jakarta.jms.JMSException;

/** Receives the errors of a connection that no call can throw. Called on the event loop, so it must not block. */
@FunctionalInterface
public interface ConnectionListener {
    /** The connection has failed permanently. */
    void onFailed(JMSException failure);

    /** The broker has closed a consumer, which gets no more messages. The caller has logged it. */
    default void onConsumerClosed(JMSException failure) {}

    /** Non-durable subscribers may have missed messages, and receive again. The caller has logged it. */
    default void onSubscriptionInterrupted(JMSException gap) {}

    /** Reports an error that leaves the connection usable. The caller has logged it. */
    default void onWarning(JMSException warning) {}
}
