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
    /** The node resyncs if its files need that, and then replicates if it is a member or a learner. */
    PROCEED,
    /** The node waits for the leader to make it a member, or to complete its replacement. */
    AWAIT_STEP,
    /**
     * The node is to be added, but its copy is too old to catch up from. It copies again before it counts towards the
     * quorum.
     */
    COPY_AGAIN,
    /**
     * The node needs a copy, but must wait, because a leader of an earlier membership may still commit entries that the
     * copy would lack.
     */
    AWAIT_LEADER,
    /**
     * The node is no longer a member, but may be the only one that knows of its removal. It keeps running so that the
     * others can learn the membership from it.
     */
    LINGER,
    /** The node exits, because it is no member and a quorum has the membership that says so. */
    EXIT;

    /**
     * Decides the next action of the node with this number and address.
     *
     * @param copyEnd the end of the Raft log that the node has copied, as in {@code StorageReport}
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

    /** Returns the latest among the node's own membership and the reported ones. */
    public static Membership latest(Membership own, Collection<MembershipReport> reports) {
        return reports.stream()
                .map(MembershipReport::membership)
                .filter(other -> other.version() > own.version())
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
