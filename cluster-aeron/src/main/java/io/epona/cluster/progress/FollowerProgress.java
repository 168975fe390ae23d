package io.epona.cluster.progress;

/**
 * Compares one follower's acknowledgements with the end of the leader's log. Lag is a time, as for Kafka's in-sync
 * replicas: a busy follower is always some bytes behind, and a dead one of an idle cluster is none. Not thread-safe.
 */
final class FollowerProgress {
    private long ackTerm = -1;
    private long ackPosition;
    private long ackNs;

    private long term = -1;
    private long targetPosition;
    private long targetNs;
    private long caughtUpNs;

    /** A follower repeats its acknowledgement with each heartbeat. */
    void onAck(long leadershipTerm, long position, long nowNs) {
        ackTerm = leadershipTerm;
        ackPosition = position;
        ackNs = nowNs;
    }

    /** Returns the last time at which the follower was alive and had acknowledged all that the leader had then. */
    long update(long leaderTerm, long logEnd, long nowNs) {
        if (leaderTerm != term) {
            term = leaderTerm;
            caughtUpNs = PeerProgress.unconfirmed(nowNs);
            setTarget(logEnd, nowNs);
        }
        if (ackTerm == term && ackPosition >= targetPosition) {
            caughtUpNs = ackPosition >= logEnd || ackNs - targetNs < 0 ? ackNs : targetNs;
            setTarget(logEnd, nowNs);
        }
        return caughtUpNs;
    }

    private void setTarget(long position, long nowNs) {
        targetPosition = position;
        targetNs = nowNs;
    }
}
