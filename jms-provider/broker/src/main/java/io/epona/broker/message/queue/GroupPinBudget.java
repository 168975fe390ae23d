package io.epona.broker.message.queue;

import io.epona.logging.AsyncLogger;

/**
 * Bounds the heap for sticky groups without a message in flight, which consuming does not free. A queue may take half
 * of what the other queues leave. Event loop only.
 */
public final class GroupPinBudget {
    /** A queue may always keep this many groups. They fit into the table that any queue with groups may have. */
    static final int GUARANTEED_COUNT = 2_000;

    private static final AsyncLogger LOGGER = AsyncLogger.of(GroupPinBudget.class);

    private long limitCount = Long.MAX_VALUE;
    private long usedCount;

    public void setLimit(long bytes) {
        limitCount = bytes / DeliveryBudget.GROUP_BYTES;
    }

    /** The part of the budget that one queue has. */
    final class Share {
        private int count;
        private boolean isWarned;

        int count() {
            return count;
        }

        /** Asks for this many groups in place of the former number, and returns how many the queue may keep. */
        int resize(int wanted) {
            usedCount -= count;
            count = (int) Math.min(wanted, Math.max(GUARANTEED_COUNT, (limitCount - usedCount) / 2));
            usedCount += count;
            return count;
        }

        void warnOnce(String queue) {
            if (!isWarned) {
                isWarned = true;
                LOGGER.warn(
                        "too many sticky groups, least recently used may move: queue={} kept={} setting=limits.heap",
                        queue,
                        count);
            }
        }
    }

    Share newShare() {
        return new Share();
    }
}
