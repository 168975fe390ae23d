package io.epona.cluster.raft;

import io.epona.shaded.io.aeron.cluster.ElectionState;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** How long the fsyncs of a machine take, and whether they succeed. It outlasts the machine's processes. */
final class SimulatedDiskHealth {
    /** The fsync time that a healthy disk reports, although it takes no virtual time. */
    static final long HEALTHY_SYNC_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private final LongSupplier clock;
    private long latencyNs;
    private long hangEndNs;
    private long failureEndNs;

    SimulatedDiskHealth(LongSupplier clock) {
        this.clock = clock;
    }

    /** The fsyncs of the vote, the list of terms and the catalog with which a node reaches a state of an election. */
    static int syncsBefore(ElectionState state) {
        return switch (state) {
            case CANDIDATE_BALLOT, FOLLOWER_BALLOT, LEADER_LOG_REPLICATION, FOLLOWER_LOG_INIT, FOLLOWER_CATCHUP -> 1;
            case LEADER_READY, FOLLOWER_READY -> 2;
            default -> 0;
        };
    }

    void slowDownTo(long syncNs) {
        latencyNs = syncNs;
    }

    void hangFor(long durationNs) {
        hangEndNs = clock.getAsLong() + durationNs;
    }

    void failFor(long durationNs) {
        failureEndNs = clock.getAsLong() + durationNs;
    }

    void heal() {
        latencyNs = 0;
        hangEndNs = 0;
        failureEndNs = 0;
    }

    boolean isFailing() {
        return clock.getAsLong() < failureEndNs;
    }

    /** When fsyncs that began at this time return, unless the disk is healed earlier. */
    long doneNs(long startNs, int syncs) {
        return Math.max(hangEndNs, startNs + syncs * latencyNs);
    }
}
