package io.epona.broker.replica;

import io.epona.logging.AsyncLogger;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * The wall clock of a replicated broker. Expiry, the retention of transaction outcomes and message numbers depend on
 * it, so a new leader continues from the previous leader's time, however wrong its own clock is. If its own clock is
 * behind, time never moves back; if it is ahead, time converges on it slowly.
 *
 * <p>The consensus thread reports the leader's time and failovers; any thread reads the time.
 */
final class ClusterClock implements EpochClock {
    private static final AsyncLogger LOGGER = AsyncLogger.of(ClusterClock.class);

    /** Time gains one second in this many on a local clock that is ahead. */
    private static final int CATCH_UP = 60;

    /** Live batches arrive with less jitter than this; replayed ones do not. */
    private static final long JITTER_MS = 200;

    private static final long STEADY_NS = TimeUnit.SECONDS.toNanos(1);
    /** A smaller clock skew is not logged. */
    private static final long TOLERANCE_MS = 1_000;

    private final EpochClock local;
    private final LongSupplier nanoTime;
    /** When batches began to arrive at the rate at which they were created. */
    private long steadyNs;

    private long steadyOffsetMs;
    private boolean hasLeaderTime;
    private long receivedNs;
    private long lastLeaderMs;
    /** Null until this node has taken over from another leader. */
    private volatile Start start;

    /**
     * The time at a failover.
     *
     * @param timeMs the previous leader's time, extrapolated
     * @param isLimit whether that is also an upper bound
     */
    private record Start(long nowNs, long timeMs, boolean isLimit) {}

    /**
     * Follows the local clock until the first failover.
     *
     * @param nanoTime as {@link System#nanoTime}
     */
    ClusterClock(EpochClock local, LongSupplier nanoTime) {
        this.local = local;
        this.nanoTime = nanoTime;
    }

    @Override
    public long time() {
        Start from = start;
        long ownMs = local.time();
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

    /** Records the leader's timestamp from a batch that has just arrived. */
    void onLeaderTime(long leaderMs) {
        receivedNs = nanoTime.getAsLong();
        lastLeaderMs = leaderMs;
        long offsetMs = leaderMs - TimeUnit.NANOSECONDS.toMillis(receivedNs);
        if (!hasLeaderTime || Math.abs(offsetMs - steadyOffsetMs) > JITTER_MS) {
            hasLeaderTime = true;
            steadyNs = receivedNs;
            steadyOffsetMs = offsetMs;
        }
    }

    /** Continues from the time of the last known leader; called when this node is elected. */
    void onElected() {
        if (!hasLeaderTime) {
            return;
        }
        long nowNs = nanoTime.getAsLong();
        long leaderMs = lastLeaderMs + TimeUnit.NANOSECONDS.toMillis(nowNs - receivedNs);
        // Batches replayed during catch-up may be hours old. They arrive in a burst, not at their original rate.
        boolean wasLive = receivedNs - steadyNs >= STEADY_NS;
        start = new Start(nowNs, leaderMs, wasLive);
        hasLeaderTime = false;
        long aheadMs = local.time() - leaderMs;
        if (aheadMs < -TOLERANCE_MS) {
            LOGGER.warn("clock is behind the previous leader's, synchronize it: lagMs={}", -aheadMs);
        } else if (wasLive && aheadMs > TOLERANCE_MS) {
            LOGGER.warn("clock is ahead of the previous leader's, synchronize it: aheadMs={}", aheadMs);
        }
    }
}
