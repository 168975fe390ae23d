package io.epona.broker.message.queue;

/** A sender for tests that look at single deliveries, whatever the runs are. */
interface EntryByEntrySender extends ConsumerDeliverySender {
    void deliver(long deliveryId, QueueEntryChunk chunk, int index);

    @Override
    default void deliver(long firstId, QueueEntryChunk chunk, int from, int count) {
        for (int i = 0; i < count; i++) {
            deliver(firstId + i, chunk, from + i);
        }
    }
}
