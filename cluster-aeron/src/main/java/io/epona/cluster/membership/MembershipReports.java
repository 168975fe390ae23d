package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MembershipReport;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A view of the nodes' reports that ignores nodes with another membership version.
 *
 * @param all the reports of all nodes by address, whatever their version
 */
record MembershipReports(Membership membership, Map<MemberEndpoints, MembershipReport> all) {
    /** The report of a list's member; empty unless it has responded with that node number and this membership. */
    Optional<MembershipReport> of(MemberList list, int node) {
        return Optional.ofNullable(all.get(list.address(node)))
                .filter(report -> report.node() == node && report.membership().equals(membership));
    }

    /** Whether a quorum of the members has the version on disk, and so never returns to an earlier one. */
    boolean hasQuorum() {
        return members()
                        .filter(report -> report.raftState() == MemberListReport.RaftState.INTACT)
                        .count()
                >= membership.members().quorum();
    }

    boolean hasLeader() {
        return leaders().findAny().isPresent();
    }

    /**
     * The members that report themselves as the leader. There can be several, because a deposed leader may not know of
     * its successor yet.
     */
    Stream<MembershipReport> leaders() {
        return members().filter(report -> report.role() == Role.LEADER);
    }

    /**
     * Whether a Raft log that ends here can be continued from that of each healthy member, any of which may become the
     * leader.
     */
    boolean canCatchUp(long logEnd) {
        return members()
                .filter(report -> report.role().isHealthy())
                .allMatch(report -> report.storage().catchUpStart() <= logEnd);
    }

    /** The size of the leader's files. */
    long copyLength() {
        return leaders().mapToLong(report -> report.storage().usage()).max().orElse(0);
    }

    /** Whether each member in a list has that list as its {@code cluster.members}, as far as they respond. */
    boolean isUnanimous(MemberList list) {
        return members()
                .filter(report -> list.addresses().contains(membership.members().address(report.node())))
                .allMatch(report -> report.configured().equals(list));
    }

    Stream<MembershipReport> members() {
        return IntStream.range(0, membership.members().size())
                .filter(node -> membership.isVoter(node, membership.members().address(node)))
                .mapToObj(node -> of(membership.members(), node))
                .flatMap(Optional::stream);
    }
}
