package io.epona.cluster;

import io.aeron.exceptions.AeronException;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.PeerConnection;
import io.epona.files.FileStatus;
import io.epona.shaded.io.aeron.cluster.ClusterMember;
import io.epona.shaded.io.aeron.cluster.ClusterMembership;
import io.epona.shaded.io.aeron.cluster.ClusterTool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The status of a cluster, as reported by a node on this machine. Only the leader knows the positions of the others.
 *
 * @param node the reporting node
 * @param leader the leader, or -1 if none is known
 * @param members in the order of their numbers
 */
public record ClusterStatus(int node, int leader, List<Member> members) {
    /**
     * One member's status.
     *
     * @param address its consensus endpoint
     * @param term the last term in which it responded, or -1
     * @param logPosition how much of the Raft log it has
     * @param silentMs the time since it last reported that position
     */
    public record Member(int number, String address, long term, long logPosition, long silentMs) {
        /** Asks the node for its effects versions; empty if it does not respond within 1.5 s. */
        public Optional<NodeFormatVersions> askFormat() {
            return PeerConnection.format(MemberEndpoints.ofConsensusEndpoint(address));
        }
    }

    /** Whether the reporting node is the leader, and so knows the others' positions. */
    public boolean isOfLeader() {
        return node == leader;
    }

    /** A member's lag behind the leader, in bytes of the Raft log. */
    public long lag(Member member) {
        return Math.max(0, members.get(leader).logPosition() - member.logPosition());
    }

    /**
     * Queries a node that runs on this machine.
     *
     * @param data its data directory
     * @throws IOException if no node runs there
     */
    public static ClusterStatus read(Path data, Duration timeout) throws IOException {
        ClusterMembership found = new ClusterMembership();
        Path agreement = data.resolve("cluster").resolve("agreement");
        try {
            if (!FileStatus.isDirectory(agreement)
                    || !ClusterTool.listMembers(found, agreement.toFile(), timeout.toMillis())) {
                throw new IOException("no node of a cluster answers: directory=" + data);
            }
        } catch (AeronException | IllegalStateException | IllegalArgumentException e) {
            throw new IOException("no node of a cluster answers: directory=" + data + " cause=" + e.getMessage(), e);
        }
        List<Member> members = found.activeMembers.stream()
                .map(member -> member(member, found.currentTimeNs))
                .toList();
        return new ClusterStatus(found.memberId, found.leaderMemberId, members);
    }

    private static Member member(ClusterMember member, long nowNs) {
        return new Member(
                member.id(),
                member.consensusEndpoint(),
                member.leadershipTermId(),
                member.logPosition(),
                TimeUnit.NANOSECONDS.toMillis(nowNs - member.timeOfLastAppendPositionNs()));
    }
}
