package io.epona.broker.message.recall;

/** A queue's consumer, as far as this package needs it. */
public interface TrackedConsumer {
    ConsumerDemand demand();

    /** Whether delivery is started. */
    boolean isActive();

    /** The number of unacknowledged deliveries. */
    int inFlightCount();

    /** Whether any delivery in this inclusive range of ids is in flight. */
    boolean hasAnyInFlight(long from, long to);

    /** The lowest id in flight from this one on. There must be one. */
    long firstInFlight(long from);

    /** The number of the message of the oldest delivery in flight. There must be one. */
    long oldestMessageNumber();

    long lastDeliveryId();

    /** The number of its queue's ready messages per competing consumer, rounded up. */
    long readyShare();

    /** Enqueues the consumer for dispatch if it can accept a message. */
    void enqueue();

    /** Sends a {@code Recall} to its client. */
    void sendRecall(long deliveryId);

    /** Makes deliveries single, until the consumer has settled all deliveries up to this id. */
    void watchBatchUpTo(long deliveryId);

    /** Whether a delivery of {@link #watchBatchUpTo} is in flight. */
    boolean isBatchWatched();

    /** The instance that all consumers of its connection share. */
    IsolationTurn isolationTurn();

    /** A deferred consumer accepts no message. */
    void setDeferred(boolean isDeferred);
}
