package io.epona.broker.message.queue;

/** Sends a consumer's deliveries to its client. */
public interface ConsumerDeliverySender {
    /** Whether the transport accepts data now. When it becomes writable again, the consumer must be re-enqueued. */
    boolean isWritable();

    /** Whether the transport accepts this message now. If not, it is no longer {@linkplain #isWritable writable}. */
    default boolean admits(QueueEntryChunk chunk, int index) {
        return true;
    }

    /** See {@link CpuCachePrefetcher}. */
    default int prefetch() {
        return 0;
    }

    /** Identifies the session whose transactions the delivered messages take part in. */
    default Object session() {
        return this;
    }

    /** Sends a message to the client. */
    void deliver(long deliveryId, QueueEntryChunk chunk, int index);
}
