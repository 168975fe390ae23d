package io.epona.broker.message.queue;

/**
 * Decides how many messages in a row a consumer receives while others wait for their turn.
 *
 * <p>The quantum is the number that the queue's average consumer has recently settled per millisecond, and at most half of a
 * consumer's share of the ready messages. Slow workers, and any with few messages, therefore receive one message at a time.
 * All consumers have the same quantum: if it followed their own rates, one that received more would go on receiving more.
 */
final class RoundRobinQuantum {
    /** Long enough that a slow worker's occasional commit of many messages does not pass for a high rate. */
    private static final long WINDOW_MS = 100;

    private static final int SHARE_PARTS = 2;

    private long windowStartMs;
    private long settledCount;
    private long settledPerMs;

    /** Identifies the consumer whose turn has begun, or is null. A turn takes several runs if it spans records. */
    private Object holder;

    private int usedCount;

    void onSettled() {
        settledCount++;
    }

    /** How many more messages the consumer may receive in its turn; at least one. */
    int left(Object consumer, int consumerCount, long readyCount, long nowMs) {
        // The clock may step back.
        long elapsedMs = Math.abs(nowMs - windowStartMs);
        if (elapsedMs >= WINDOW_MS) {
            settledPerMs = settledCount / elapsedMs;
            settledCount = 0;
            windowStartMs = nowMs;
        }
        long quantum = Math.min(settledPerMs, readyCount / SHARE_PARTS) / consumerCount;
        return (int) Math.max(1, quantum - (consumer == holder ? usedCount : 0));
    }

    /** Counts messages that have not used up the consumer's turn. */
    void use(Object consumer, int count) {
        usedCount = consumer == holder ? usedCount + count : count;
        holder = consumer;
    }

    /** Ends the turn of a consumer, if it has begun. */
    void end(Object consumer) {
        if (consumer == holder) {
            holder = null;
        }
    }
}
