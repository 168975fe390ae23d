package io.epona.cluster.membership;

import io.epona.broker.replica.NotAMemberException;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.cluster.peer.MembershipReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;

/** A node's next action under a committed {@link Membership}. The decisions have no effects. */
public enum MemberAdmission {
    /** It resyncs if its files need that, and then replicates if it is a member or a learner. */
    PROCEED,
    /** It waits for the leader to make it a member, or to complete its replacement. */
    AWAIT_STEP,
    /** It is to be added, but could not catch up from its copy. It copies again while it does not count towards the quorum. */
    COPY_AGAIN,
    /** It needs a copy, but an earlier version may still commit entries that the copy would lack. */
    AWAIT_LEADER,
    /** It is no member, but may be the only node that knows, and stays for the others to ask. */
    LINGER,
    /** It is no member, and a quorum knows. */
    EXIT;

    /**
     * @param copyEnd see {@code StorageReport}
     * @param others the reports of the other nodes, by address
     */
    public static MemberAdmission of(
            Membership current,
            int node,
            MemberEndpoints own,
            RaftState state,
            long copyEnd,
            Map<MemberEndpoints, MembershipReport> others) {
        MembershipReports known = new MembershipReports(current, others);
        boolean isReplica = current.isVoter(node, own) || current.isLearner(node, own);
        if (!current.members().has(node, own) && !current.target().has(node, own)) {
            return known.hasQuorum() ? EXIT : LINGER;
        } else if (!isReplica && node < current.members().size()) {
            return AWAIT_STEP;
        } else if (!isReplica && state == RaftState.INTACT) {
            return known.hasQuorum() && known.hasLeader() && !known.canCatchUp(copyEnd) ? COPY_AGAIN : AWAIT_STEP;
        }
        boolean needsLeader = state == RaftState.EMPTY || state == RaftState.LOST;
        return !needsLeader || known.hasQuorum() && known.hasLeader() ? PROCEED : AWAIT_LEADER;
    }

    /**
     * The latest membership of a node's cluster, which may be its own.
     *
     * @param clusterId of its journal, or 0
     */
    public static Membership latest(Membership own, long clusterId, Collection<MembershipReport> reports) {
        long ownId = own.isCommitted() ? own.clusterId() : clusterId;
        return reports.stream()
                .map(MembershipReport::membership)
                .filter(other ->
                        other.version() > own.version() && MemberListRule.isSameCluster(ownId, other.clusterId()))
                .max(Comparator.comparing(Membership::version))
                .orElse(own);
    }

    /** The error with which a node ends after {@link #EXIT}. */
    static NotAMemberException removal(NodeSettings settings) {
        return new NotAMemberException(
                "node is no member of the cluster; retire it, or add it with epona cluster replace or resize: cluster.node="
                        + settings.node() + " address=" + settings.own().text() + " members="
                        + settings.membership().current().members());
    }
}
