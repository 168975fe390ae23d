package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.progress.ReplicationStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether the nodes of a change's target replicate with each other. Their reports cannot show that, since those
 * travel over TCP, and the Raft log over UDP.
 *
 * @param figures the nodes' replication status by address, including the leader's own
 */
record ReplicationEvidence(MembershipReports known, Map<MemberEndpoints, ReplicationStatus> figures) {
    /** Names a learner that does not follow the leader's live log, or that lags. */
    Optional<String> laggingLearner() {
        return known.membership().learners().stream()
                .filter(node -> !hasCaughtUp(node))
                .findFirst()
                .map(node -> "new node has not caught up; if this lasts, check that its UDP ports are open: node="
                        + node + " address=" + address(node).text());
    }

    private boolean hasCaughtUp(int learner) {
        boolean follows = known.of(known.membership().target(), learner)
                .filter(report -> report.role() == Role.FOLLOWER)
                .isPresent();
        return follows
                && known.leaders()
                        .map(leader -> figuresOf(known.membership().members().address(leader.node())))
                        .anyMatch(leader -> isRecent(leader.lagsMs().get(id(learner))));
    }

    /**
     * Names two of these nodes of the target between which full-size datagrams do not pass. Either may become the
     * leader.
     */
    Optional<String> brokenLink(List<Integer> nodes) {
        return nodes.stream()
                .flatMap(from -> nodes.stream()
                        .filter(to -> !to.equals(from) && !reaches(from, to))
                        .map(to -> "datagrams do not pass between two nodes; check the firewall and the MTU: from="
                                + address(from).text() + " to=" + address(to).text()))
                .findFirst();
    }

    /**
     * Whether full-size datagrams pass from one node to another. A link with a learner needs a recent echo, while a
     * link between members also counts if it has not been probed.
     */
    private boolean reaches(int from, int to) {
        Long ageMs = figuresOf(address(from)).echoAgesMs().get(id(to));
        return isRecent(ageMs) || ageMs == null && id(from) == from && id(to) == to;
    }

    private static boolean isRecent(Long ageMs) {
        return ageMs != null && ageMs <= ClusterView.MAX_LAG_MS;
    }

    private ReplicationStatus figuresOf(MemberEndpoints address) {
        return figures.getOrDefault(address, ReplicationStatus.NONE);
    }

    private int id(int node) {
        return known.membership().id(node, address(node));
    }

    private MemberEndpoints address(int node) {
        return known.membership().target().address(node);
    }
}
