package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.protocol.transport.ChunkedQueue;
import io.epona.shaded.org.agrona.collections.LongArrayQueue;

/**
 * Keeps a message group with its owner until the removal of its messages is durable. Otherwise, another consumer could
 * receive the group's next message, and a crash could then lose the acknowledgement of the earlier one. If the first
 * consumer did not return, the earlier message would be redelivered after the later one. Event loop only.
 */
public final class PendingGroupReleases {
    /** The queue of keys does not shrink, so a larger one is replaced once it is empty. */
    private static final int MAX_IDLE_CAPACITY = 16 * 1024;

    private final ChunkedQueue<MessageGroupAssignments> tables = new ChunkedQueue<>();
    private LongArrayQueue keys = new LongArrayQueue(MessageGroupKey.NONE);

    /** For each batch of removals, a journal position that none of their records follows, and their number. */
    private final LongArrayQueue batches = new LongArrayQueue();

    private long unbatchedCount;

    /** Whether a group of this queue awaits its release. */
    public static boolean hasAny(MessageQueue queue) {
        MessageGroupAssignments groups = queue.dispatcher().groups();
        return groups != null && groups.hasRetained();
    }

    /** Called before a message is removed, if the removal will be journaled. */
    public void onRemoving(MessageQueue queue, QueueEntryChunk chunk, int index) {
        MessageGroupAssignments groups = queue.dispatcher().groups();
        long key = groups == null ? MessageGroupKey.NONE : MessageGroupKey.key(chunk.group(index));
        if (key != MessageGroupKey.NONE && chunk.state(index) == QueueEntryState.LOCKED && groups.retain(key)) {
            tables.add(groups);
            keys.addLong(key);
            unbatchedCount++;
        }
    }

    /**
     * Releases the groups whose removals are durable.
     *
     * @param lastPosition that of the journal's last record; all removals so far must have been journaled
     */
    public void release(long lastPosition, long durablePosition) {
        if (unbatchedCount > 0) {
            batches.addLong(lastPosition);
            batches.addLong(unbatchedCount);
            unbatchedCount = 0;
        }
        while (!batches.isEmpty() && batches.peekLong() < durablePosition) {
            batches.removeLong();
            for (long left = batches.removeLong(); left > 0; left--) {
                tables.poll().release(keys.removeLong());
            }
            if (keys.isEmpty() && keys.capacity() > MAX_IDLE_CAPACITY) {
                keys = new LongArrayQueue(MessageGroupKey.NONE);
            }
        }
    }
}
