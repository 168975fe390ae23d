package io.epona.cluster.health;

import java.util.HashMap;
import java.util.Map;

/** Decides when to restart Aeron, the last resort for whatever keeps it from following. For one thread. */
final class ProgressWatchdog {
    private static final int MAX_BACKOFF_FACTOR = 8;

    private final long limitNs;
    private final Map<Integer, Long> peerLogEnds = new HashMap<>();
    private boolean hasPeerAdvanced;
    private long lastPosition;
    private long lastCheckNs;
    private long stalledNs;
    private int stallsWithLeader;

    /** The state of the node and its peers at one check. */
    enum Condition {
        HEALTHY,
        /** The node waits for its own journal or disk. */
        BUSY,
        NO_QUORUM,
        NO_LEADER,
        BEHIND_LEADER
    }

    ProgressWatchdog(long limitNs, long nowNs) {
        this.limitNs = limitNs;
        lastCheckNs = nowNs;
    }

    /**
     * The winner of an election must wait until a quorum has copied its log, so without a leader a peer's progress
     * counts too.
     */
    void onPeerLog(int node, long logEnd) {
        Long before = peerLogEnds.put(node, logEnd);
        hasPeerAdvanced |= before != null && logEnd > before;
    }

    /**
     * Returns whether Aeron must be restarted.
     *
     * <p>A missing quorum pauses the timer, and does not reset it. Otherwise, of two survivors, the one with the
     * shorter limit would reset the other's timer with each of its own restarts.
     */
    boolean isStalled(Condition condition, long position, long nowNs) {
        stalledNs += condition == Condition.NO_QUORUM ? 0 : nowNs - lastCheckNs;
        lastCheckNs = nowNs;
        stallsWithLeader = condition == Condition.HEALTHY ? 0 : stallsWithLeader;
        boolean hasAdvanced = position != lastPosition || condition == Condition.NO_LEADER && hasPeerAdvanced;
        lastPosition = position;
        hasPeerAdvanced = false;
        if (condition == Condition.HEALTHY || condition == Condition.BUSY || hasAdvanced) {
            stalledNs = 0;
        }
        if (stalledNs <= limitNs * Math.max(1, Math.min(stallsWithLeader, MAX_BACKOFF_FACTOR))) {
            return false;
        }
        stalledNs = 0;
        stallsWithLeader += condition == Condition.BEHIND_LEADER ? 1 : 0;
        return true;
    }
}
