package io.epona.broker.message.queue;

/** Makes selectors evaluate a message again. */
public final class SelectorRetry {
    private SelectorRetry() {}

    /** Offers a message to the selectors that have passed it, if it is ready. */
    public static void reoffer(QueueEntryChunk chunk, int index) {
        if (chunk.state(index) == QueueEntryState.READY) {
            MessageQueue queue = MessageQueue.of(chunk);
            queue.dispatcher().onReturned(chunk, index);
            queue.wake();
        }
    }
}
