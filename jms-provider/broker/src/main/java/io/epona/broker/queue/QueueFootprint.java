package io.epona.broker.queue;

import java.util.function.LongConsumer;

/**
 * Estimates the heap of a queue's entries from the arrays that hold them, so a run of which one message is left counts whole.
 * It includes what delivering them may take: draining a full broker must not need more than its budget. Event loop only.
 */
public final class QueueFootprint {
    private static final int LANE = 128;
    private static final int CHUNK = 128;

    /** A message in flight, in a ring that grows by half. */
    private static final int DELIVERY_RESERVE = 24;

    /** A message that is passed over while its group is busy, or the row of a group that is. */
    private static final int GROUP_RESERVE = 40;

    private QueueFootprint() {}

    /** Reports the bytes of each of its parts. */
    public static void count(MessageQueue queue, LongConsumer bytes) {
        Groups groups = queue.line().groups();
        int reserve = DELIVERY_RESERVE + (groups == null ? 0 : GROUP_RESERVE);
        if (groups != null) {
            bytes.accept(groups.spareBytes());
        }
        for (Lane lane : queue.lanes) {
            if (lane != null) {
                bytes.accept(LANE);
                lane.forEachChunk(
                        chunk -> bytes.accept(CHUNK + chunk.arrayBytes() + (long) reserve * chunk.liveCount()));
            }
        }
    }
}
