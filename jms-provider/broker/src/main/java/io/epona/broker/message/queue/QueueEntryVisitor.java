package io.epona.broker.message.queue;

/** A callback for queue entries. */
@FunctionalInterface
public interface QueueEntryVisitor {
    /** Visits one entry. The chunk and index identify it until it is removed. */
    void onEntry(QueueEntryChunk chunk, int index);
}
