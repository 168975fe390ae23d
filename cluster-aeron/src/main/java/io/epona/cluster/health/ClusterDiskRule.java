package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.log.RaftLogRoom;
import io.epona.cluster.log.RaftLogRoom.Pressure;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides from the members' disks which of them take part, which bound the backlog, and how long the Raft log may be.
 * Every node applies it to the same reports.
 *
 * <p>The smallest disk bounds the backlog: a node that messages have filled stays, and the cluster rejects sends. If it
 * left, the others would store more than it can ever copy, and the next failure would be an outage. A node leaves only
 * if consuming cannot help it, as when another program has filled its disk, and only while the others are a quorum that
 * is better off.
 *
 * @param disks of this node and of the others that have responded
 */
record ClusterDiskRule(NodeDiskBudget budget, int memberCount, List<NodeDisk> disks) {
    /** Whether a node that takes part should leave now. */
    boolean mustLeave(NodeDisk node) {
        return isBetterWithout(node, other -> other.role().isHealthy());
    }

    /** Whether a node that has left should stay out. An election among the others is no reason to return. */
    boolean staysOut(NodeDisk node) {
        return node.usable() < 2 * NodeDiskBudget.FLOOR && isQuorumAboveFloor(node, NodeDisk::isParticipating)
                || node.isFull() && isQuorumWithRoom(node, NodeDisk::isParticipating);
    }

    private boolean isBetterWithout(NodeDisk node, Predicate<NodeDisk> serves) {
        return node.usable() < NodeDiskBudget.FLOOR && isQuorumAboveFloor(node, serves)
                || node.isFull() && node.capacity() < budget.minCapacity() && isQuorumWithRoom(node, serves);
    }

    private boolean isQuorumAboveFloor(NodeDisk without, Predicate<NodeDisk> serves) {
        return isQuorum(without, serves.and(other -> other.usable() >= NodeDiskBudget.FLOOR));
    }

    private boolean isQuorumWithRoom(NodeDisk without, Predicate<NodeDisk> serves) {
        return isQuorum(without, serves.and(other -> !other.isFull()));
    }

    private boolean isQuorum(NodeDisk without, Predicate<NodeDisk> counts) {
        return disks.stream()
                        .filter(other -> other.node() != without.node() && counts.test(other))
                        .count()
                > memberCount / 2;
    }

    /** Whether a node that has left would have room with a copy of files of this size in place of its own. */
    boolean hasRoomWithCopy(NodeDisk node, long usage) {
        return usage > 0 && node.usage() > usage && node.capacity() >= usage + budget.roomAgain();
    }

    /** The nodes that must have room for a send: all that are not out, or about to leave. */
    List<NodeDisk> storing() {
        return disks.stream()
                .filter(disk -> !disk.isOut() && !isBetterWithout(disk, NodeDisk::isParticipating))
                .toList();
    }

    /** How much a node's journal can grow before the node is full, if its Raft log gives way. */
    long journalRoom(NodeDisk node) {
        return node.usable() + Math.max(0, node.logLength() - NodeDiskBudget.SHORTEST_LOG) - budget.reserve();
    }

    /**
     * How much the journals can grow before a node has to shorten its Raft log. One that is out needs room for a copy
     * of this node's journal.
     */
    long spareRoom(LongSupplier journalLength) {
        long least = disks.stream()
                .mapToLong(disk ->
                        disk.isOut() ? disk.capacity() - journalLength.getAsLong() : disk.usable() + disk.logLength())
                .min()
                .orElseThrow();
        return least - budget.logLength() - budget.logThreshold();
    }

    /** @param journalLength the size of this node's journal; may list its directory */
    RaftLogRoom logRoom(NodeDisk own, LongSupplier journalLength) {
        long copyLength = copyableLogLength(own, journalLength);
        long clusterLength = storing().stream().mapToLong(this::logLength).reduce(copyLength, Math::min);
        long neededFrom = disks.size() < memberCount
                ? 0
                : disks.stream()
                        .filter(disk -> disk.role() != Role.DISK_FULL)
                        .mapToLong(disk -> disk.isOut() ? 0 : disk.log().end())
                        .min()
                        .orElse(0);
        long catchUpLength = Math.min(budget.catchUpLength(), (own.usable() + own.logLength()) / 4);
        Pressure pressure = own.usable() < budget.pinThreshold()
                ? Pressure.CRITICAL
                : own.usable() < budget.logThreshold() + budget.reserve() ? Pressure.SHORT : Pressure.NONE;
        return new RaftLogRoom(
                clusterLength, Math.min(logLength(own), copyLength), neededFrom, catchUpLength, pressure);
    }

    private long logLength(NodeDisk node) {
        return Math.max(0, node.usable() + node.logLength() - budget.logThreshold());
    }

    /** A resync copies the whole log, so it must fit on a node that is out and has room for the journal. */
    private long copyableLogLength(NodeDisk own, LongSupplier journalLength) {
        return disks.stream()
                .filter(disk -> disk.isOut() && disk.node() != own.node())
                .mapToLong(disk -> disk.capacity() - budget.roomAgain() - journalLength.getAsLong())
                .filter(left -> left >= 0)
                .map(left -> Math.max(0, left - NodeDiskBudget.SHORTEST_LOG))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
