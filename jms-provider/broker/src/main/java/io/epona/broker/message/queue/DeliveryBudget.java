package io.epona.broker.message.queue;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Bounds the heap for unacknowledged deliveries and for the state of message groups, which a paged backlog does not
 * bound.
 *
 * <p>A consumer, or a cursor that skips busy groups, may grow to 16 times the room that is left. So the largest stops
 * first, and leaves room for the others. Dispatch then pauses for it until {@link #retry}. Skipping stops at a third of
 * the budget: only deliveries free skipped messages, so they must not be crowded out. Event loop only.
 */
public final class DeliveryBudget {
    /** Per in-flight message, in a ring that grows by half. */
    static final int IN_FLIGHT_BYTES = 24;

    /** Per row of a busy group, or per message that is skipped while its group is busy. */
    static final int GROUP_BYTES = 40;

    /** A consumer may always hold this many messages, and a cursor skip them. */
    private static final int GUARANTEED_COUNT = 32;

    private static final int ROOM_FACTOR = 16;
    private static final int SKIPPING_PARTS = 3;

    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private long limit = Long.MAX_VALUE / ROOM_FACTOR;
    private long inFlightCount;
    private long groupBytes;
    private boolean hasReleased;

    /** A queue whose dispatch may have to wait for room. */
    public interface Waiter {
        /** The name for logs. */
        String name();

        /** The number of in-flight messages. */
        int lockedCount();

        /** Enqueues the consumers that can accept a message again, and has the queue dispatched. */
        void retryDispatch();
    }

    public void setLimit(long bytes) {
        limit = bytes;
    }

    public long limit() {
        return limit;
    }

    public long usedBytes() {
        return inFlightCount * IN_FLIGHT_BYTES + groupBytes;
    }

    /** The number of in-flight messages in all queues. */
    public long inFlightCount() {
        return inFlightCount;
    }

    /**
     * Whether a consumer with this many messages may get another. If not, {@link #retry} dispatches its queue again.
     */
    boolean admitsDelivery(long heldCount, Waiter queue) {
        return heldCount < GUARANTEED_COUNT || admits(heldCount * IN_FLIGHT_BYTES, limit - usedBytes(), queue);
    }

    /** How many messages in a row {@link #admitsDelivery} would admit. */
    long deliveryRoom(long heldCount) {
        // Each one adds to what the consumer holds, and takes from the room.
        long slack = Math.max(0, limit - usedBytes()) * ROOM_FACTOR - heldCount * IN_FLIGHT_BYTES;
        return Math.max(GUARANTEED_COUNT - heldCount, -Math.floorDiv(-slack, IN_FLIGHT_BYTES * (ROOM_FACTOR + 1L)));
    }

    /** Like {@link #admitsDelivery}, for a cursor that has skipped this many messages. */
    boolean admitsSkip(long skippedCount, long skippedBytes, Waiter queue) {
        long room = Math.min(limit / SKIPPING_PARTS - groupBytes, limit - usedBytes());
        return skippedCount < GUARANTEED_COUNT || admits(skippedBytes, room, queue);
    }

    private boolean admits(long heldBytes, long room, Waiter queue) {
        if (heldBytes < Math.max(0, room) * ROOM_FACTOR) {
            return true;
        }
        waiting.add(queue);
        return false;
    }

    void onLocked() {
        inFlightCount++;
    }

    void onReleased(int count) {
        inFlightCount -= count;
        hasReleased = true;
    }

    /**
     * Adds or, if negative, subtracts the size of group state. A census corrects for state that is dropped as a whole.
     */
    void addGroupBytes(long bytes) {
        groupBytes += bytes;
    }

    /** Sets the result of a census: the sum of {@link QueueHeapEstimator#groupBytes}. */
    public void setGroupBytes(long bytes) {
        groupBytes = bytes;
    }

    /** The queue that has waited longest, or null if none waits. */
    public Waiter firstWaiting() {
        return waiting.isEmpty() ? null : waiting.iterator().next();
    }

    /** Whether a message has ceased to be in flight since the last {@link #retry}. */
    public boolean hasReleased() {
        return hasReleased;
    }

    /** Schedules the waiting queues for another dispatch. */
    public void retry() {
        hasReleased = false;
        List<Waiter> queues = List.copyOf(waiting);
        waiting.clear();
        queues.forEach(Waiter::retryDispatch);
    }
}
