package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import java.util.List;

/**
 * Inserts messages into a gap in the numbers of a queue that is in use. They get chunks of their own, so the entries in
 * flight keep their handles. No consumer's cursor may have passed the gap, unless the queue is
 * {@linkplain MessageQueue#restrict restricted}.
 */
public final class QueueGapFiller {
    private QueueGapFiller() {}

    /** Makes the next message of each priority start a new chunk, so that none will span a gap that begins now. */
    public static void beginGap(MessageQueue queue) {
        for (QueuePriorityLane lane : queue.entries().lanes) {
            if (lane != null && lane.last() != null) {
                lane.last().seal();
            }
        }
    }

    /**
     * Splits the chunk that spans an unused number, if there is one, as there may be after a restart.
     *
     * @return false if that must wait, because a later message of the chunk is in flight
     */
    public static boolean openGap(MessageQueue queue, int priority, long number) {
        QueuePriorityLane lane = queue.entries().lanes[priority];
        int at = lane == null ? -1 : lane.chunks().indexAtOrBefore(number);
        QueueEntryChunk chunk = at < 0 ? null : lane.chunks().get(at);
        if (chunk == null || chunk.lastNumber() < number) {
            return true;
        }
        int from = chunk.indexAfter(number);
        for (int i = from; i < chunk.size(); i++) {
            if (chunk.isInFlight(i)) {
                return false;
            }
        }
        QueueEntryChunk upper = chunk.split(from);
        chunk.seal();
        lane.addChunk(at + 1, upper);
        QueueEntryDeadlines.schedule(queue.deadlines, upper);
        lane.resetCursor();
        return true;
    }

    /**
     * The location of a message, and its attributes.
     *
     * @param traits see {@link QueueEntryAttributes}
     */
    public record Entry(NewQueueEntry fields, long position, int traits) {}

    /**
     * Adds messages of one priority, with consecutive numbers in an {@linkplain #openGap open} gap or after all others.
     */
    public static void fill(MessageQueue queue, int priority, long firstNumber, List<Entry> entries) {
        QueuePriorityLane lane = queue.lane(priority);
        QueueEntryChunk chunk = null;
        for (int i = 0; i < entries.size(); i++) {
            if (chunk == null || lane.isFull(chunk)) {
                chunk = new QueueEntryChunk(lane);
                lane.addChunk(lane.chunks().indexAtOrBefore(firstNumber + i) + 1, chunk);
            }
            append(queue, chunk, firstNumber + i, entries.get(i));
            queue.dispatcher().onAdded(priority, firstNumber + i);
        }
        lane.resetCursor();
        queue.wake();
    }

    private static void append(MessageQueue queue, QueueEntryChunk chunk, long number, Entry entry) {
        NewQueueEntry fields = entry.fields();
        int index = chunk.size();
        chunk.append(number, entry.position(), fields.length, fields.expirationMs, fields.dueMs, entry.traits());
        chunk.lane().scheduleDeadline(chunk, index);
        queue.entries().onAdded(1, fields.length);
        queue.entries().onDelayed(fields.dueMs == 0 ? 0 : 1);
        if (fields.group != MessageGroupKey.NONE) {
            queue.requireGroups();
            chunk.setGroup(index, fields.group);
            queue.dispatcher().groups().restore(chunk, index);
        }
        if (queue.observer() != null) {
            queue.observer().onAdded(fields.length);
            if (number <= chunk.lane().observedNumber()) {
                queue.observer().onInserted(chunk, index);
            }
        }
    }
}
