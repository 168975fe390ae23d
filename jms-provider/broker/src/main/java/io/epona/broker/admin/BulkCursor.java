package io.epona.broker.admin;

import io.epona.broker.message.queue.QueueIterator;

/**
 * Where a bulk operation continues, see {@link QueueIterator}. A last message of 0 stands for all messages now in the
 * queue.
 */
public record BulkCursor(long lastMessage, int priority, long afterMessage) {
    private static final int HIGHEST_PRIORITY = 9;

    /** The start of the same range of messages. */
    BulkCursor rewound() {
        return new BulkCursor(lastMessage, HIGHEST_PRIORITY, 0);
    }
}
