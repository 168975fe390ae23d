package io.epona.broker.replica;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time of day by which a broker of the cluster goes. Messages expire by it, outcomes are forgotten, and numbers begin with
 * it; so a node that takes over goes on from what the clock of the former leader would say, however wrong its own one is. If
 * that is behind, it never goes back; if it is ahead, it is caught up with slowly.
 *
 * <p>The agreement's thread calls what concerns other leaders, any thread asks for the time.
 */
final class ClusterClock implements EpochClock {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterClock.class);

    /** A clock that is ahead is caught up with by a second in so many. */
    private static final int CATCH_UP = 60;

    /** Batches come late by less, unless they are of the past. */
    private static final long JITTER_MS = 200;

    private static final long STEADY_NS = TimeUnit.SECONDS.toNanos(1);
    /** Clocks that differ by less are right. */
    private static final long TOLERANCE_MS = 1_000;

    private final EpochClock own;
    private final LongSupplier nanoTime;
    /** When batches began to come at the pace at which they were made. */
    private long steadyNs;

    private long steadyOffsetMs;
    private boolean hasHeard;
    private long heardNs;
    private long heardMs;
    /** Null for a node that has taken over from nobody. */
    private volatile Start start;

    /**
     * Where a leader began.
     *
     * @param timeMs what the clock of the former one would have said
     * @param isLimit whether it was not later either
     */
    private record Start(long nowNs, long timeMs, boolean isLimit) {}

    /**
     * Goes by the clock of this machine as long as nobody says anything else.
     *
     * @param nanoTime as {@link System#nanoTime}
     */
    ClusterClock(EpochClock own, LongSupplier nanoTime) {
        this.own = own;
        this.nanoTime = nanoTime;
    }

    @Override
    public long time() {
        Start from = start;
        long ownMs = own.time();
        if (from == null) {
            return ownMs;
        }
        long passedMs = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - from.nowNs());
        long earliestMs = from.timeMs() + passedMs;
        long latestMs = from.isLimit() ? earliestMs + passedMs / CATCH_UP : Long.MAX_VALUE;
        return Math.max(earliestMs, Math.min(ownMs, latestMs));
    }

    /** This machine's monotonic clock. */
    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** A batch has come from the leader, whose clock said this when it was made. */
    void hear(long leaderMs) {
        heardNs = nanoTime.getAsLong();
        heardMs = leaderMs;
        long offsetMs = leaderMs - TimeUnit.NANOSECONDS.toMillis(heardNs);
        if (!hasHeard || Math.abs(offsetMs - steadyOffsetMs) > JITTER_MS) {
            hasHeard = true;
            steadyNs = heardNs;
            steadyOffsetMs = offsetMs;
        }
    }

    /** This node takes over from the leader that it has heard last. */
    void takeOver() {
        if (!hasHeard) {
            return;
        }
        long nowNs = nanoTime.getAsLong();
        long leaderMs = heardMs + TimeUnit.NANOSECONDS.toMillis(nowNs - heardNs);
        // What a node catches up with may be hours old: it comes at once, and not at the pace at which it was made.
        boolean wasLive = heardNs - steadyNs >= STEADY_NS;
        start = new Start(nowNs, leaderMs, wasLive);
        hasHeard = false;
        long aheadMs = own.time() - leaderMs;
        if (aheadMs < -TOLERANCE_MS) {
            LOGGER.warn("clock is behind that of the former leader, set it right: lagMs={}", -aheadMs);
        } else if (wasLive && aheadMs > TOLERANCE_MS) {
            LOGGER.warn("clock is ahead of that of the former leader, set it right: aheadMs={}", aheadMs);
        }
    }
}
