package io.epona.broker.message.queue;

import io.epona.broker.message.collections.DeadlineHeap;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The entries of a {@link MessageQueue}, in one lane for each priority, and their counts. Whoever changes a lane
 * reports that here. Event loop only.
 */
public final class QueueEntries {
    /** By priority; null where there has been no message. */
    final QueuePriorityLane[] lanes;

    private long messageCount;
    private long byteCount;
    private long delayedCount;
    private long addedCount;

    QueueEntries(int priorities) {
        lanes = new QueuePriorityLane[priorities];
    }

    long messageCount() {
        return messageCount;
    }

    long byteCount() {
        return byteCount;
    }

    long delayedCount() {
        return delayedCount;
    }

    /** How many messages have arrived since the broker started. */
    long addedCount() {
        return addedCount;
    }

    /** Counts new messages. */
    void onAdded(int count, long length) {
        addedCount += count;
        onRestored(count, length);
    }

    /** Counts messages that the journal had before. */
    void onRestored(long count, long length) {
        messageCount += count;
        byteCount += length;
    }

    /** Counts a restored message as new, too, because a seek has inserted it. */
    void onInserted() {
        addedCount++;
    }

    void onRemoved(int length) {
        messageCount--;
        byteCount -= length;
    }

    void onDelayed(long count) {
        delayedCount += count;
    }

    void onDelayEnded() {
        delayedCount--;
    }

    /** Precedes the end of recovery, which counts the delayed messages again. */
    void resetDelayedCount() {
        delayedCount = 0;
    }

    /** Drops the lanes, with any entries that they have. */
    void clear() {
        Arrays.fill(lanes, null);
        messageCount = 0;
        byteCount = 0;
        delayedCount = 0;
    }

    /** Takes over the lanes of a queue that was recovered before its name was known. */
    void adopt(QueueEntries nameless, DeliveryBudget.Waiter owner, DeadlineHeap<QueueEntryChunk> deadlines) {
        System.arraycopy(nameless.lanes, 0, lanes, 0, lanes.length);
        for (QueuePriorityLane lane : lanes) {
            if (lane != null) {
                lane.moveTo(owner, deadlines);
            }
        }
        messageCount = nameless.messageCount;
        byteCount = nameless.byteCount;
    }

    /** Visits the message with this number and priority, if it is in the queue. */
    public void visit(long messageNumber, int priority, QueueEntryVisitor visitor) {
        QueuePriorityLane lane = lanes[priority];
        if (lane != null && lane.find(messageNumber)) {
            visitor.onEntry(lane.foundChunk(), lane.foundIndex());
        }
    }

    /** The first chunk of a priority that starts after a number, or null. */
    public QueueEntryChunk chunkAfter(int priority, long messageNumber) {
        return lanes[priority] == null ? null : lanes[priority].chunks().chunkAfter(messageNumber);
    }

    /** The first chunk of a priority that has an entry with a greater number, or null. */
    public QueueEntryChunk chunkBeyond(int priority, long messageNumber) {
        return lanes[priority] == null ? null : lanes[priority].chunks().chunkBeyond(messageNumber);
    }

    QueuePriorityLane laneOf(long messageNumber) {
        for (QueuePriorityLane lane : lanes) {
            if (lane != null && lane.find(messageNumber)) {
                return lane;
            }
        }
        return null;
    }

    /** Visits all chunks. The visitor must not change the queue. */
    public void forEachChunk(Consumer<QueueEntryChunk> visitor) {
        Arrays.stream(lanes)
                .filter(Objects::nonNull)
                .forEach(lane -> lane.chunks().forEach(visitor));
    }

    /** Visits all messages, including those in flight, and pages them in. The visitor must not change the queue. */
    public void forEach(QueueEntryVisitor visitor) {
        forEachChunk(chunk -> chunk.forEachLive(index -> visitor.onEntry(chunk, index)));
    }

    /** The average encoded size of the messages; 0 if there are none. */
    public long averageLength() {
        return messageCount == 0 ? 0 : byteCount / messageCount;
    }

    /** A counter that advances as messages are removed. */
    public long removedCount() {
        return addedCount - messageCount;
    }
}
