package io.epona.broker.replica;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/**
 * The wall clock of a replicated broker: the local clock while it agrees with the median of the members' clocks, and
 * that median otherwise. One wrong clock therefore has no effect, and nothing remains of wrong clocks once they are
 * corrected.
 *
 * <p>Members that have been down since this node started report no clock. If that
 * leaves a tie, the former leader's time decides it, or else the earlier clock: a message that expires late is not
 * lost.
 *
 * <p>The consensus thread reports the leader's time and failovers; any thread reads the time.
 */
final class ClusterClock implements EpochClock {
    /** Live batches arrive with less jitter than this; replayed ones do not. */
    private static final long JITTER_MS = 200;

    private static final long STEADY_MS = 1_000;

    private final EpochClock local;
    private final LongSupplier nanoTime;
    private final Supplier<PeerClocks> peers;

    /** When batches began to arrive at the rate at which they were created. */
    private long steadyMs;

    private long steadyOriginMs;
    private boolean hasLeaderTime;
    private long receivedMs;
    private long lastLeaderMs;

    /** Null until this node has taken over from another leader. */
    private volatile FormerLeader former;

    /**
     * @param originMs its time minus this machine's monotonic clock
     * @param isLive false if that comes from replayed batches, and so is only a lower bound
     */
    private record FormerLeader(long originMs, boolean isLive) {}

    /** @param nanoTime as {@link System#nanoTime} */
    ClusterClock(EpochClock local, LongSupplier nanoTime, Supplier<PeerClocks> peers) {
        this.local = local;
        this.nanoTime = nanoTime;
        this.peers = peers;
    }

    @Override
    public long time() {
        long ownMs = local.time();
        long monotonicMs = monotonicMs();
        FormerLeader leader = former;
        boolean isLive = leader != null && leader.isLive();
        long leaderMs = isLive ? leader.originMs() + monotonicMs : PeerClocks.EARLIER;
        PeerClocks others = peers.get();
        long medianMs =
                others.isEmpty() && isLive ? Math.min(ownMs, leaderMs) : others.medianMs(ownMs, monotonicMs, leaderMs);
        return Math.abs(medianMs - ownMs) <= PeerClocks.TOLERANCE_MS ? ownMs : medianMs;
    }

    /** The former leader's current time, extrapolated and possibly wrong; 0 if there was none. */
    long formerLeaderMs() {
        FormerLeader leader = former;
        return leader == null ? 0 : leader.originMs() + monotonicMs();
    }

    /** This machine's monotonic clock. */
    long nanoTime() {
        return nanoTime.getAsLong();
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** Records the leader's timestamp from a batch that has just arrived. */
    void onLeaderTime(long leaderMs) {
        receivedMs = monotonicMs();
        lastLeaderMs = leaderMs;
        if (!hasLeaderTime || Math.abs(leaderMs - receivedMs - steadyOriginMs) > JITTER_MS) {
            hasLeaderTime = true;
            steadyMs = receivedMs;
            steadyOriginMs = leaderMs - receivedMs;
        }
    }

    /** Called when this node is elected. */
    void onElected() {
        if (hasLeaderTime) {
            // Batches replayed during catch-up may be hours old. They arrive in a burst, not at their original rate.
            former = new FormerLeader(lastLeaderMs - receivedMs, receivedMs - steadyMs >= STEADY_MS);
            hasLeaderTime = false;
        }
    }
}
