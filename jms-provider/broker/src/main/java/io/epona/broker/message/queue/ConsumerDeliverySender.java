package io.epona.broker.message.queue;

import io.epona.broker.message.recall.ConsumerDemand;
import io.epona.broker.message.recall.IsolationTurn;

/** Sends a consumer's deliveries to its client. */
public interface ConsumerDeliverySender {
    /** Whether the transport accepts data now. When it becomes writable again, the consumer must be re-enqueued. */
    boolean isWritable();

    /** Whether the transport accepts this message now. If not, it is no longer {@linkplain #isWritable writable}. */
    default boolean admits(QueueEntryChunk chunk, int index) {
        return true;
    }

    /** Sends a {@code Recall} to a {@linkplain ConsumerDemand#isRecallable recallable} client, if that is connected. */
    default void recall(long deliveryId) {}

    /** The instance that all consumers of the client's connection share. */
    default IsolationTurn isolationTurn() {
        return new IsolationTurn(_ -> {});
    }

    /** See {@link CpuCacheWarmer}. */
    default int touchForCpuCache() {
        return 0;
    }

    /** Identifies the session whose transactions the delivered messages take part in. */
    default Object session() {
        return this;
    }

    /**
     * Sends a <i>run</i> to the client: one or more adjacent entries, whose delivery ids and message numbers count up
     * by one. They have the same delivery count, and are all in one journal record or all in memory.
     */
    void deliver(long firstId, QueueEntryChunk chunk, int from, int count);
}
