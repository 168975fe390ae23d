package io.epona.cluster.raft;

import io.epona.broker.replica.ClusterView.Role;
import java.io.IOException;
import java.util.Optional;

/**
 * Follows the protocol of {@code Resync}, whose own threads and TCP connections are not simulated: a node that has lost its disk
 * copies another's files, and accepts them if a quorum is still in the same term two election timeouts later.
 */
final class SimulatedResync {
    private final SimulatedCluster cluster;
    private final SimulatedNode node;
    private final int quorum;
    private long dueNs;
    private SimulatedNode leader;
    private long term;
    private SimulatedNode.Copy copy;

    SimulatedResync(SimulatedCluster cluster, SimulatedNode node, int quorum) {
        this.quorum = quorum;
        this.cluster = cluster;
        this.node = node;
        dueNs = cluster.nowNs() + cluster.electionTimeoutNs();
    }

    SimulatedNode node() {
        return node;
    }

    /** Returns whether the node may start. */
    boolean poll() throws IOException {
        if (cluster.nowNs() < dueNs || !node.isDown()) {
            return false;
        } else if (copy != null
                && isInTerm(leader)
                && cluster.nodes().stream().filter(this::isInTerm).count() >= quorum) {
            node.accept(copy, term);
            return true;
        }
        copy = null;
        Optional<SimulatedNode> found =
                cluster.nodes().stream().filter(this::leads).findFirst();
        if (found.isPresent()) {
            leader = found.get();
            term = leader.status().term();
            copy = node.copyFrom(leader);
            dueNs = cluster.nowNs() + 2 * cluster.electionTimeoutNs();
            cluster.trace(node.id, "copies the files of node " + leader.id);
        }
        return false;
    }

    private boolean leads(SimulatedNode other) {
        return responds(other) && other.status().role() == Role.LEADER;
    }

    private boolean isInTerm(SimulatedNode other) {
        return responds(other)
                && other.status().role().isHealthy()
                && other.status().term() == term;
    }

    /** A paused node responds with its last status, as one does whose Raft thread alone has stalled. */
    private boolean responds(SimulatedNode other) {
        return other.isUp() && cluster.network().isConnected(node.id, other.id);
    }
}
