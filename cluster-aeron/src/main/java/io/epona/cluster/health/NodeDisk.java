package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.peer.NodeStatusReport;

/**
 * A member's report about its disk.
 *
 * @param usage the size of its journal and Raft log; reported only if it is full or does not take part, otherwise 0
 */
record NodeDisk(int node, Role role, boolean isFull, long usable, long usage, RaftLogExtent log) {
    /** @param role which may be {@link Role#LAGGING}, unlike the report's */
    static NodeDisk of(NodeStatusReport report, Role role) {
        return new NodeDisk(
                report.node(),
                role,
                report.health().isFull(),
                report.health().usableSpace(),
                report.details().diskUsage(),
                report.log() == null ? RaftLogExtent.EMPTY : report.log());
    }

    /** The space that the node has for its files. Its own writes do not change it. */
    long capacity() {
        return usable + usage;
    }

    long logLength() {
        return log.end() - log.start();
    }

    /** Whether it needs a copy of another node's files to return, or may do. */
    boolean isOut() {
        return role == Role.DISK_FULL || role == Role.RESYNCING;
    }

    boolean isParticipating() {
        return role.isHealthy() || role == Role.LAGGING || role == Role.ELECTING;
    }
}
