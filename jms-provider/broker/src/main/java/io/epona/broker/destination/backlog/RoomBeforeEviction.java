package io.epona.broker.destination.backlog;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DestinationLimits;

/**
 * Counts the messages that a queue can take before a {@code dropOldest} or {@code deadLetter} limit would evict one.
 * Messages that are in flight or delayed take room, since they may become ready. A limit that only holds back senders
 * may be exceeded. Valid until the queue changes.
 */
public final class RoomBeforeEviction {
    private final DestinationLimits limits;
    private long messageCount;
    private long byteCount;

    /** @param destination that of the messages, since each topic of a wildcard subscription has its own limits */
    public RoomBeforeEviction(MessageQueue queue, String destination, DestinationLimits limits) {
        BacklogIndex index = BacklogIndex.of(queue);
        this.limits = limits;
        this.messageCount = index == null ? queue.messageCount() : index.messageCount(destination);
        this.byteCount = index == null ? queue.byteCount() : index.byteCount(destination);
    }

    /** Adds messages of this total size, and returns whether all that were added fit. A sole message always does. */
    public boolean take(long count, long bytes) {
        messageCount += count;
        byteCount += bytes;
        return !limits.isForOldest()
                || (limits.maxMessages() == 0 || messageCount <= limits.maxMessages())
                        && (limits.maxBytes() == 0 || byteCount <= limits.maxBytes() || messageCount == 1);
    }
}
