package io.epona.gateway.core;

/** A consumer or a browser, from which a gateway takes messages as its client has credit for them. */
public interface MessageSource {
    /** Sets how many more messages the client wants. Each {@link #poll} uses one. Cancels a drain. */
    void setCredit(long messages);

    /**
     * Returns the next message; null if none has arrived, or there is no credit. Once a message is written and the
     * client takes more, the caller polls again.
     */
    CoreDelivery poll();

    /**
     * Runs the task once the credit is used, or all messages that are available have been polled. The credit is then 0.
     */
    void drain(Runnable onDrained);

    /** Settles a polled delivery. */
    void settle(long deliveryId, Settlement settlement);

    /**
     * Closes the source, and completes once its settlements are durable. It {@linkplain Settlement#ABANDON abandons}
     * the polled deliveries that are neither settled nor part of a transaction, as the end of the connection does.
     */
    void close(Completion onClosed);
}
