package io.epona.broker.replica;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a leader may deliver, to prevent this stale read:
 * <ol>
 * <li>The process is suspended. The others elect a new leader, which delivers a message.
 * <li>The process resumes. Its clients are still connected, and the message is still in its memory.
 * </ol>
 * Followers elect after a heartbeat timeout, or at once when their leader tells them that it has stepped down. Only the
 * current leader can commit a batch, so an empty one disproves the first. The node itself knows of the second. Confined
 * to the broker's event loop.
 */
final class LeadershipCheck {
    /** The shortest heartbeat timeout, less the interval of the heartbeats. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Agreement consensus;
    private final long term;
    private long lastCycleNs;

    /** The batch that must be committed before deliveries may continue. */
    private long requiredSequence;

    LeadershipCheck(Agreement consensus, long term, long nowNs) {
        this.consensus = consensus;
        this.term = term;
        lastCycleNs = nowNs;
    }

    /** Whether a heartbeat timeout may have passed since the last {@link #onCycle}. */
    boolean hasPaused(long nowNs) {
        return nowNs - lastCycleNs > MAX_PAUSE_NS;
    }

    /** @param proposedSequence of the last batch, which after a pause must be a new one */
    void onCycle(long nowNs, long proposedSequence) {
        requiredSequence = hasPaused(nowNs) ? proposedSequence : requiredSequence;
        lastCycleNs = nowNs;
    }

    boolean mayDeliver(long committedSequence) {
        return committedSequence >= requiredSequence && consensus.leads(term);
    }
}
