package io.epona.broker.message.queue;

import java.util.function.LongConsumer;

/**
 * Estimates the heap size of a queue's entries from their arrays, so removed entries count until compaction. A queue
 * that is not paged includes a reserve for delivery: draining a full broker must not exceed the heap budget. Event loop
 * only.
 */
public final class QueueHeapEstimator {
    private static final int LANE = 128;
    private static final int CHUNK = 128;

    private QueueHeapEstimator() {}

    /**
     * Reports the size of each part of the queue, except what the {@link QueuePager} and {@link DeliveryBudget} count.
     */
    public static void count(MessageQueue queue, LongConsumer bytes) {
        MessageGroupAssignments groups = queue.dispatcher().groups();
        int reserve = DeliveryBudget.IN_FLIGHT_BYTES + (groups == null ? 0 : DeliveryBudget.GROUP_BYTES);
        if (groups != null) {
            bytes.accept(groups.spareBytes());
        }
        if (queue.horizon() != null) {
            bytes.accept(queue.horizon().heapBytes());
        }
        if (queue.dispatcher().cursors() != null) {
            bytes.accept(queue.dispatcher().cursors().heapBytes());
        }
        if (queue.knownSuspects() != null) {
            bytes.accept(queue.knownSuspects().counts().heapBytes());
        }
        for (QueuePriorityLane lane : queue.entries().lanes) {
            if (lane != null && queue.isPaged()) {
                bytes.accept(LANE + (long) CHUNK * lane.chunks().size() + uncachedBytes(lane.last()));
            } else if (lane != null) {
                bytes.accept(LANE);
                lane.chunks()
                        .forEach(
                                chunk -> bytes.accept(CHUNK + chunk.arrayBytes() + (long) reserve * chunk.liveCount()));
            }
        }
    }

    /** The last chunk of a lane is outside the cache while it is tiny or empty. */
    private static int uncachedBytes(QueueEntryChunk last) {
        return last == null || last.isPagedOut() || last.cachedBytes() > 0 ? 0 : last.arrayBytes();
    }

    /** The size of the queue's active groups and skipped messages. */
    public static long groupBytes(MessageQueue queue) {
        MessageGroupAssignments groups = queue.dispatcher().groups();
        if (groups == null) {
            return 0;
        }
        long bytes = groups.activeBytes() + queue.dispatcher().skippedBytes();
        for (QueuePriorityLane lane : queue.entries().lanes) {
            bytes += lane == null ? 0 : lane.skippedBytes();
        }
        return bytes;
    }
}
