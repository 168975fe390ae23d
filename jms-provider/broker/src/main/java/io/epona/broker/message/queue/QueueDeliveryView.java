package io.epona.broker.message.queue;

import io.epona.broker.message.PriorityRanges;
import java.util.ArrayList;
import java.util.List;

/** Tells which messages of a queue its consumers have, or could have. */
public final class QueueDeliveryView {
    private QueueDeliveryView() {}

    /** How many messages the consumers hold, or can take now. */
    public static long prefetchCount(MessageQueue queue) {
        long count = queue.lockedCount();
        for (QueueConsumer consumer : queue.dispatcher().attached()) {
            count += consumer.isStandby() ? 0 : Math.max(0, consumer.room());
        }
        return count;
    }

    /** False if all messages have higher numbers. Removed ones may still count. */
    public static boolean mayHaveMessagesUpTo(MessageQueue queue, long messageNumber) {
        for (int priority = 0; priority < MessageQueue.PRIORITIES && queue.messageCount() > 0; priority++) {
            QueueEntryChunk first = queue.entries().chunkAfter(priority, 0);
            if (first != null && first.firstNumber() <= messageNumber) {
                return true;
            }
        }
        return false;
    }

    /** The messages in flight, including those of XA branches. */
    public static PriorityRanges inFlight(MessageQueue queue) {
        RangeCollector found = new RangeCollector();
        queue.entries().forEachChunk(chunk -> {
            if (chunk.isPagedOut() && !chunk.page().hasInFlight()) {
                found.addAll(chunk, false);
            } else {
                chunk.forEachLive(index -> found.add(chunk, index, chunk.isInFlight(index)));
            }
        });
        return PriorityRanges.of(found.ranges);
    }

    /** Those of the given messages that may still be in the queue, and are not delayed beyond a time. */
    public static PriorityRanges dueBy(MessageQueue queue, PriorityRanges messages, long timeMs) {
        RangeCollector found = new RangeCollector();
        queue.entries().forEachChunk(chunk -> {
            ChunkSummary.Deadlines paged =
                    chunk.isPagedOut() ? chunk.page().summary().deadlines() : null;
            if (chunk.firstNumber() > messages.highest(chunk.lane().priority())
                    || paged != null && chunk.page().isAllDelayed() && paged.earliestDueMs() > timeMs) {
                found.addAll(chunk, false);
            } else if (paged == null ? !chunk.mayHaveDeadlines() : paged.latestDueMs() <= timeMs) {
                found.addAll(chunk, true);
            } else {
                chunk.forEachLive(index -> found.add(chunk, index, chunk.dueMs(index) <= timeMs));
            }
        });
        return messages.intersection(PriorityRanges.of(found.ranges));
    }

    /** Joins selected messages into one range unless another message lies between them. */
    private static final class RangeCollector {
        private final List<PriorityRanges.Range> ranges = new ArrayList<>();
        /** The lane of the previous message if that was selected, and otherwise null. */
        private QueuePriorityLane openLane;

        void add(QueueEntryChunk chunk, int index, boolean isSelected) {
            add(chunk.lane(), chunk.number(index), chunk.number(index), isSelected);
        }

        void addAll(QueueEntryChunk chunk, boolean isSelected) {
            if (chunk.liveCount() > 0) {
                add(chunk.lane(), chunk.firstNumber(), chunk.lastNumber(), isSelected);
            }
        }

        private void add(QueuePriorityLane lane, long first, long last, boolean isSelected) {
            if (isSelected) {
                long start = lane == openLane ? ranges.removeLast().first() : first;
                ranges.add(new PriorityRanges.Range(lane.priority(), start, last));
            }
            openLane = isSelected ? lane : null;
        }
    }
}
