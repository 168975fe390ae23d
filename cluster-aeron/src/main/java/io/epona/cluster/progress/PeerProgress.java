package io.epona.cluster.progress;

import io.epona.broker.replica.ClusterView;
import java.util.concurrent.TimeUnit;

/**
 * When the Raft thread last had evidence of another member, by {@link System#nanoTime}. These are times instead of
 * ages, so that the evidence keeps ageing if that thread hangs.
 *
 * @param node its number, or the id of a learner
 * @param caughtUpNs when it had acknowledged all of this node's log; meaningful on the leader only
 * @param echoNs when it answered a full-size datagram on its consensus port
 * @param failoverEchoNs likewise for the other port that has been silent longest; {@code echoNs} if those are not
 *     probed
 */
public record PeerProgress(int node, long caughtUpNs, long echoNs, long failoverEchoNs) {
    /** Stands for no evidence: a time that is already too long ago. */
    static long unconfirmed(long nowNs) {
        return nowNs - TimeUnit.MILLISECONDS.toNanos(ClusterView.MAX_LAG_MS + 1);
    }
}
