package io.epona.broker.admin;

import io.epona.broker.message.queue.MessageQueue;

/**
 * The result of one request of a bulk operation, and the cursor for the next.
 *
 * @param skipped the number of matching messages skipped because they are in flight
 */
record BulkResult(long count, long skipped, BulkCursor cursor, boolean isComplete) {
    /** The result of a deletion that has dropped this many messages. */
    static BulkResult ofDeletion(long messageCount) {
        return new BulkResult(messageCount, 0, new BulkCursor(0, MessageQueue.PRIORITIES - 1, 0), true);
    }

    /**
     * The result of a search for a message, which skips none.
     *
     * @param completeForMs for how long the log has had every message; it takes the place of {@link #skipped}
     */
    static BulkResult ofSearch(boolean isFound, long number, long completeForMs, boolean isComplete) {
        return new BulkResult(isFound ? 1 : 0, completeForMs, new BulkCursor(number, 0, number), isComplete);
    }

    /** The result of a request that reads the log, where no message is in flight or has a priority. */
    static BulkResult ofHistory(long count, long lastMessage, long afterMessage, boolean isComplete) {
        return new BulkResult(count, 0, new BulkCursor(lastMessage, 0, afterMessage), isComplete);
    }
}
