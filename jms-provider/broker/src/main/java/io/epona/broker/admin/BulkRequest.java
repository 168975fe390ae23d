package io.epona.broker.admin;

import io.epona.broker.message.queue.QueueName;
import io.epona.protocol.wire.MoveMessagesDecoder;

/**
 * A request to purge, move or reschedule one batch of messages.
 *
 * @param limit the most messages to change; a purge with 0 only counts them
 * @param target the queue to move to, or a durable subscription with the topic that the messages get; null if they
 *     are not moved
 * @param targetShard selects the messages that belong on this shard of the target, or is {@link #SAME_SHARD}
 * @param isForced whether to proceed before the consumers from before a restart have resumed
 * @param dueMs the new delivery time of delayed messages; 0 for now, negative to remove them
 */
public record BulkRequest(
        int limit,
        BulkCursor cursor,
        String selector,
        QueueName target,
        int targetShard,
        boolean isForced,
        long dueMs) {
    /** All messages stay on this shard. */
    static final int SAME_SHARD = MoveMessagesDecoder.targetShardNullValue();

    /** Marks a request that is not about delayed messages. */
    private static final long NO_TIME = Long.MAX_VALUE;

    public static BulkRequest purge(int limit, BulkCursor cursor, String selector, boolean isForced) {
        return new BulkRequest(limit, cursor, selector, null, SAME_SHARD, isForced || limit == 0, NO_TIME);
    }

    public static BulkRequest move(int limit, BulkCursor cursor, String selector, QueueName target, int targetShard) {
        return new BulkRequest(limit, cursor, selector, target, targetShard, false, NO_TIME);
    }

    public static BulkRequest reschedule(int limit, BulkCursor cursor, String selector, long dueMs) {
        return new BulkRequest(limit, cursor, selector, null, SAME_SHARD, false, Math.min(NO_TIME - 1, dueMs));
    }

    /** The same request with the end of its range fixed. */
    BulkRequest upTo(long lastMessage) {
        BulkCursor fixed = new BulkCursor(lastMessage, cursor.priority(), cursor.afterMessage());
        return new BulkRequest(limit, fixed, selector, target, targetShard, isForced, dueMs);
    }

    boolean isCount() {
        return limit == 0 && target == null && !isOfDelayed();
    }

    boolean isOfDelayed() {
        return dueMs != NO_TIME;
    }
}
