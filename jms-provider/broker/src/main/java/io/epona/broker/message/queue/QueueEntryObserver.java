package io.epona.broker.message.queue;

/**
 * Follows the entries of an {@link QueueObserverView}. Callbacks run in the middle of a change, so they must not use
 * the queue.
 */
public interface QueueEntryObserver {
    /**
     * A message of this length was added. Its changes are reported once it has been
     * {@linkplain QueueObserverView#scan scanned}.
     */
    void onAdded(int length);

    /** The entry that was added last lies among the scanned ones, so no scan will find it. The queue may be used. */
    void onInserted(QueueEntryChunk chunk, int index);

    /** The state of a scanned entry is about to change; {@link #afterChange} follows before any other call. */
    void beforeChange(QueueEntryChunk chunk, int index);

    /** The state of a scanned entry has changed, perhaps to gone. */
    void afterChange(QueueEntryChunk chunk, int index);

    /**
     * Whether the queue may hold messages that the observer has yet to remove, and must not be dispatched until it has.
     */
    boolean blocksDispatch();

    /** Whether the observer is parked, so that it needs no duty cycle until a read has ended. */
    boolean isAwaitingRead();
}
