package io.epona.broker.message.queue;

import java.util.function.LongConsumer;

/**
 * Estimates the heap size of a queue's entries from their arrays, so removed entries count until compaction. It
 * includes a reserve for delivery: draining a full broker must not exceed the heap budget. Event loop only.
 */
public final class QueueHeapEstimator {
    private static final int LANE = 128;
    private static final int CHUNK = 128;

    /** Per in-flight message, in a ring that grows by half. */
    private static final int DELIVERY_RESERVE = 24;

    /** Per message skipped while its group is busy, or per row of a busy group. */
    private static final int GROUP_RESERVE = 40;

    private QueueHeapEstimator() {}

    /** Reports the size of each part of the queue. */
    public static void count(MessageQueue queue, LongConsumer bytes) {
        MessageGroupAssignments groups = queue.dispatcher().groups();
        int reserve = DELIVERY_RESERVE + (groups == null ? 0 : GROUP_RESERVE);
        if (groups != null) {
            bytes.accept(groups.spareBytes());
        }
        for (QueuePriorityLane lane : queue.lanes) {
            if (lane != null) {
                bytes.accept(LANE);
                lane.chunks()
                        .forEach(
                                chunk -> bytes.accept(CHUNK + chunk.arrayBytes() + (long) reserve * chunk.liveCount()));
            }
        }
    }
}
