package io.epona.broker.admin;

/**
 * A request to purge, move or reschedule one batch of messages.
 *
 * @param target the queue to move to; null if the messages are not moved
 * @param isForced whether to proceed before the consumers from before a restart have resumed
 * @param dueMs the new delivery time of delayed messages; 0 for now, negative to remove them
 */
public record BulkRequest(int limit, BulkCursor cursor, String selector, String target, boolean isForced, long dueMs) {
    /** Marks a request that is not about delayed messages. */
    private static final long NO_TIME = Long.MAX_VALUE;

    public static BulkRequest purge(int limit, BulkCursor cursor, String selector, boolean isForced) {
        return new BulkRequest(limit, cursor, selector, null, isForced, NO_TIME);
    }

    public static BulkRequest move(int limit, BulkCursor cursor, String selector, String target) {
        return new BulkRequest(limit, cursor, selector, target, false, NO_TIME);
    }

    public static BulkRequest reschedule(int limit, BulkCursor cursor, String selector, long dueMs) {
        return new BulkRequest(limit, cursor, selector, null, false, Math.min(NO_TIME - 1, dueMs));
    }

    boolean isOfDelayed() {
        return dueMs != NO_TIME;
    }
}
