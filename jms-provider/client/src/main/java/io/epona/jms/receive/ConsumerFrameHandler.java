package io.epona.jms.receive;

import java.util.Set;

/** Receives the broker's frames for the consumers of one session. Event loop. */
public interface ConsumerFrameHandler {
    /** The number of the session. */
    int session();

    /** Receives the collected batches from index {@code from} up to, but excluding, {@code to}. */
    void onDeliveries(DeliveryCollector collector, int from, int to);

    /** Returns the message that the broker has omitted from a delivery; null if it is not cached. */
    byte[] takeCached(ClientConsumer consumer, long messageNumber);

    /** Whether the consumer is open on this link. Any other has emptied its cache, and drops its deliveries. */
    boolean isReceiving(ClientConsumer consumer);

    /**
     * @param hasHoldEnded whether the consumer's unacknowledged messages were available to other consumers meanwhile
     * @param mayCloseEarly whether it keeps nothing from other clients while it has neither credit nor messages
     */
    void onOpened(int request, ClientConsumer consumer, Set<Long> refused, boolean hasHoldEnded, boolean mayCloseEarly);

    /** Some unacknowledged messages of a consumer that is being reopened went to other consumers; more may follow. */
    void onHeldRefused(ClientConsumer consumer, Set<Long> refused);

    /** The consumer's destination has a new delivery rate, which limits its prefetch window; 0 for no limit. */
    void onPrefetchLimit(ClientConsumer consumer, long messages);

    /** The consumer's oldest delivery stays in flight, and its destination has this acknowledgement timeout. */
    void onCheckAckTimeout(ClientConsumer consumer, long timeoutMs, boolean hasBranchTimedOut);

    /**
     * A move waits for the consumer's deliveries, and wants them back once the session has waited so long in vain for
     * another message.
     */
    void onRecallBatch(ClientConsumer consumer, long starvedMs);

    /**
     * The broker wants the prefetched deliveries back if one up to this id is among them. With 0, it asks for the next
     * demand.
     */
    void onRecall(ClientConsumer consumer, long deliveryId);
}
