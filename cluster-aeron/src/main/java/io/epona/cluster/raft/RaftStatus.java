package io.epona.cluster.raft;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.progress.PeerProgress;
import io.epona.cluster.progress.ReplicationStatus;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The state of a node's consensus module at one moment.
 *
 * @param role leader, follower or electing
 * @param term the leadership term that it has last joined
 * @param termBases for each term in its log, where that begins
 * @param electedNs when its last election ended
 * @param sendErrors see {@link io.epona.broker.replica.ClusterView#sendErrors}
 */
public record RaftStatus(
        Role role,
        long term,
        long commitPosition,
        RaftLogExtent log,
        NavigableMap<Long, Long> termBases,
        long electedNs,
        List<PeerProgress> peers,
        String sendErrors) {
    /** Before its first election. */
    static RaftStatus starting(RaftLogExtent log) {
        return new RaftStatus(Role.ELECTING, log.lastTerm(), 0, log, new TreeMap<>(), 0, List.of(), "");
    }

    /** @param node the number of this node */
    public ReplicationStatus replication(int node, long nowNs) {
        return role == Role.LEADER
                ? ReplicationStatus.ofLeader(node, electedNs, peers, nowNs)
                : ReplicationStatus.ofFollower(peers, nowNs);
    }

    /** Where the entries of a term and all earlier ones end; {@link Long#MAX_VALUE} if no later term is known. */
    public long endOf(long earlierTerm) {
        return termBases.tailMap(earlierTerm, false).values().stream()
                .min(Long::compare)
                .orElse(Long.MAX_VALUE);
    }
}
