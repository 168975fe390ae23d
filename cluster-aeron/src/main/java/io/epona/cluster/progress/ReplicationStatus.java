package io.epona.cluster.progress;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.base.Membership;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The status that a node derives from its {@link PeerProgress}, and reports to the others. The keys are
 * {@link Membership#id}s.
 *
 * @param lagsMs the {@link ClusterView.Member#lagMs} of each member; empty unless the node leads
 * @param echoAgesMs see {@link ClusterView.Member#echoAgesMs}
 */
public record ReplicationStatus(Map<Integer, Long> lagsMs, Map<Integer, Long> echoAgesMs) {
    /** The status of a node on which Aeron is not running. */
    public static final ReplicationStatus NONE = new ReplicationStatus(Map.of(), Map.of());

    public static ReplicationStatus ofFollower(List<PeerProgress> peers, long nowNs) {
        return new ReplicationStatus(
                Map.of(), peers.stream().collect(Collectors.toMap(PeerProgress::node, peer -> echoAgeMs(peer, nowNs))));
    }

    private static long echoAgeMs(PeerProgress peer, long nowNs) {
        return Math.max(ageMs(peer.echoNs(), nowNs), ageMs(peer.failoverEchoNs(), nowNs));
    }

    /** The leader's own lag is that of the slowest follower that a quorum needs, but no older than its term. */
    public static ReplicationStatus ofLeader(int node, long electedNs, List<PeerProgress> peers, long nowNs) {
        Map<Integer, Long> echoAgesMs = ofFollower(peers, nowNs).echoAgesMs();
        Map<Integer, Long> lagsMs = new HashMap<>();
        for (PeerProgress peer : peers) {
            // A silent failover port is no lag, since the present quorum works without it.
            long echoAgeMs = ageMs(peer.echoNs(), nowNs);
            lagsMs.put(peer.node(), Math.max(ageMs(peer.caughtUpNs(), nowNs), echoAgeMs));
        }
        List<Long> ranked = withoutLearners(lagsMs).values().stream().sorted().toList();
        long quorumLagMs = ranked.get((ranked.size() - 1) / 2);
        lagsMs.put(node, Math.min(quorumLagMs, ageMs(electedNs, nowNs)));
        return new ReplicationStatus(lagsMs, echoAgesMs);
    }

    /** The {@link #echoAgesMs} for a {@link ClusterView}, which has no learners. */
    public Map<Integer, Long> memberEchoAgesMs() {
        return withoutLearners(echoAgesMs);
    }

    private static Map<Integer, Long> withoutLearners(Map<Integer, Long> byId) {
        Map<Integer, Long> members = new HashMap<>(byId);
        members.keySet().removeIf(Membership::isLearnerId);
        return members;
    }

    private static long ageMs(long thenNs, long nowNs) {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - thenNs);
    }

    /** 0 if it is not known. */
    public long lagMs(int node) {
        return lagsMs.getOrDefault(node, 0L);
    }

    public boolean isLagging(int node) {
        return lagMs(node) > ClusterView.MAX_LAG_MS;
    }

    public void write(DataOutput out) throws IOException {
        write(lagsMs, out);
        write(echoAgesMs, out);
    }

    private static void write(Map<Integer, Long> byMember, DataOutput out) throws IOException {
        out.writeByte(byMember.size());
        for (Map.Entry<Integer, Long> entry : byMember.entrySet()) {
            out.writeByte(entry.getKey());
            out.writeLong(entry.getValue());
        }
    }

    public static ReplicationStatus read(DataInput in) throws IOException {
        return new ReplicationStatus(readByMember(in), readByMember(in));
    }

    private static Map<Integer, Long> readByMember(DataInput in) throws IOException {
        Map<Integer, Long> byMember = new HashMap<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            byMember.put(in.readUnsignedByte(), in.readLong());
        }
        return byMember;
    }
}
