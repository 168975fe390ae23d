package io.epona.broker.message.queue;

import io.epona.broker.message.PriorityRanges;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Bounds what a durable queue may have delivered, without a journal record for each delivery. Each priority has a
 * <i>limit</i>, a message number that is durable before any persistent message up to it is delivered. It is raised
 * while half of its <i>lookahead</i> is left, so consumers do not normally wait for it.
 *
 * <p>A priority with fewer undelivered messages than its lookahead has no limit. A queue whose consumers keep up
 * therefore writes nothing. Event loop only.
 */
public final class DeliveryHorizon {
    /** A priority without a limit is checked for a backlog after this many arrivals or deliveries. */
    static final int REVIEW_INTERVAL = 64;

    private static final int MIN_LOOKAHEAD = 128;
    private static final int MAX_LOOKAHEAD = 1 << 20;
    /** A lookahead that was long enough shrinks by this fraction. */
    private static final int SHRINK_PARTS = 8;
    /** A lookahead that has lasted for fewer deliveries is too short, because consumers skip most of its messages. */
    private static final int MIN_DELIVERIES = 32;

    private static final int HEAP_BYTES = 136;
    private static final int LIMIT_HEAP_BYTES = 72;

    private static final long UNLIMITED = PriorityRanges.MAX_NUMBER;

    private final QueuePriorityLane[] lanes;
    private final Limit[] limits;
    private final PriorityRanges recovered;
    private final Supplier<PriorityRanges> unreported;
    private final Runnable onReviewDue;

    private static final class Limit {
        private long number;
        /** The position of the record that has {@link #number}, and the limit that applies until that is durable. */
        private long position = -1;

        private long formerNumber;
        /** The highest number that has been delivered, or that a consumer waits for. */
        private long reached;

        private long raiseAt;
        private int lookahead = MIN_LOOKAHEAD;
        private long deliveredCount;
        private boolean hasBlocked;
    }

    /**
     * @param recovered the bound in the journal
     * @param unreported what clients may hold from before the restart and have yet to claim; every bound includes it
     * @param onReviewDue asks for a {@link #review}
     */
    DeliveryHorizon(
            QueuePriorityLane[] lanes,
            PriorityRanges recovered,
            Supplier<PriorityRanges> unreported,
            Runnable onReviewDue) {
        this.lanes = lanes;
        this.limits = new Limit[lanes.length];
        this.recovered = recovered;
        this.unreported = unreported;
        this.onReviewDue = onReviewDue;
    }

    int heapBytes() {
        int bytes = HEAP_BYTES;
        for (Limit limit : limits) {
            bytes += limit == null ? 0 : LIMIT_HEAP_BYTES;
        }
        return bytes;
    }

    void requestReview() {
        onReviewDue.run();
    }

    private Limit limit(int priority) {
        if (limits[priority] == null) {
            limits[priority] = new Limit();
            limits[priority].number = recovered.prefixEnd(priority);
        }
        return limits[priority];
    }

    private static boolean isPersistent(QueueEntryChunk chunk, int index) {
        return chunk.position(index) >= 0 && !QueueEntryAttributes.isSpilled(chunk.traits(index));
    }

    /** Returns how long a run from this entry on may be. If that is 0, the queue must wait for the disk. */
    long admit(QueueEntryChunk chunk, int index, long durablePosition) {
        if (!isPersistent(chunk, index)) {
            return Long.MAX_VALUE;
        }
        Limit limit = limit(chunk.lane().priority());
        long last = limit.position < durablePosition ? limit.number : limit.formerNumber;
        long number = chunk.number(index);
        if (number <= last) {
            return last - number + 1;
        }
        limit.reached = Math.max(limit.reached, number);
        limit.hasBlocked = true;
        requestReview();
        return 0;
    }

    /** Also called for a delivery that a resuming client claims. */
    void onDelivered(QueueEntryChunk chunk, int from, int count) {
        if (isPersistent(chunk, from)) {
            Limit limit = limit(chunk.lane().priority());
            limit.reached = Math.max(limit.reached, chunk.number(from + count - 1));
            limit.deliveredCount += count;
            if (limit.number == UNLIMITED
                    ? limit.deliveredCount % REVIEW_INTERVAL < count
                    : limit.reached >= limit.raiseAt) {
                requestReview();
            }
        }
    }

    /**
     * Sets, raises or lifts the limits that need it.
     *
     * @param prefetch counts the messages that the queue's consumers hold or can take
     * @param journal writes the new bound, and returns the position of its record
     */
    public void review(long durablePosition, LongSupplier prefetch, ToLongFunction<PriorityRanges> journal) {
        int moved = 0;
        for (int priority = 0; priority < lanes.length; priority++) {
            boolean isUnused =
                    lanes[priority] == null && limits[priority] == null && recovered.prefixEnd(priority) == UNLIMITED;
            if (!isUnused && move(priority, durablePosition, prefetch)) {
                moved |= 1 << priority;
            }
        }
        if (moved != 0) {
            long position = journal.applyAsLong(bound());
            for (; moved != 0; moved &= moved - 1) {
                limits[Integer.numberOfTrailingZeros(moved)].position = position;
            }
        }
    }

    private PriorityRanges bound() {
        return PriorityRanges.of(IntStream.range(0, limits.length)
                .mapToObj(priority -> new PriorityRanges.Range(
                        priority, 0, limits[priority] == null ? UNLIMITED : limits[priority].number))
                .toList());
    }

    /** Returns whether the limit has changed. */
    private boolean move(int priority, long durablePosition, LongSupplier prefetch) {
        Limit limit = limit(priority);
        boolean isPending = limit.position >= durablePosition;
        if (limit.number == UNLIMITED) {
            if (numberAhead(priority, limit.lookahead) == UNLIMITED) {
                return false;
            }
        } else if (isPending || limit.reached < limit.raiseAt) {
            return false;
        } else if (limit.reached > 0) {
            boolean isTooShort = limit.hasBlocked || limit.deliveredCount < MIN_DELIVERIES;
            limit.lookahead += isTooShort ? limit.lookahead : -limit.lookahead / SHRINK_PARTS;
        }
        long wanted = Math.max(limit.lookahead, prefetch.getAsLong());
        limit.lookahead = (int) Math.max(MIN_LOOKAHEAD, Math.min(MAX_LOOKAHEAD, wanted));
        limit.deliveredCount = 0;
        limit.hasBlocked = false;
        long former = limit.number;
        limit.number = Math.max(unreported.get().highest(priority), numberAhead(priority, limit.lookahead));
        limit.raiseAt = Math.min(limit.number, numberAhead(priority, limit.lookahead / 2));
        // A crash may leave either record as the last, so a lower limit applies at once.
        limit.formerNumber = Math.min(limit.number, isPending ? limit.formerNumber : former);
        return limit.number != former;
    }

    /** The number of about the {@code count}-th message after those reached; unlimited if there are fewer. */
    private long numberAhead(int priority, int count) {
        long reached = limits[priority].reached;
        int left = count;
        QueueEntryChunk chunk =
                lanes[priority] == null ? null : lanes[priority].chunks().chunkBeyond(reached);
        for (; chunk != null; chunk = lanes[priority].chunks().chunkAfter(chunk.firstNumber())) {
            int from = chunk.firstNumber() > reached ? 0 : chunk.indexAfter(reached);
            int maxCount = Math.min(chunk.liveCount(), chunk.size() - from);
            if (maxCount < left) {
                left -= maxCount;
                continue;
            }
            for (int index = from; index < chunk.size(); index++) {
                if (!chunk.isGone(index) && --left == 0) {
                    return chunk.number(index);
                }
            }
        }
        return UNLIMITED;
    }
}
