package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.membership.ClusterMembershipRunner;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends a node whose disk is full as long as a quorum has space. If no quorum has, the leader rejects sends, so that
 * consumers can still free space. Not thread-safe, except for {@link #shortage}.
 */
final class NodeDiskSpaceMonitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeDiskSpaceMonitor.class);

    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final long reserve;
    private boolean isFull;
    private boolean isSuspended;
    private long usable;
    private volatile String shortage = "";

    NodeDiskSpaceMonitor(NodeSettings settings, NodeDataDirectories directory) {
        this.settings = settings;
        this.directory = directory;
        reserve = settings.diskReserve();
    }

    /** The reason why the cluster rejects sends, or an empty string. */
    String shortage() {
        return shortage;
    }

    /** A full disk has room again with twice the reserve. */
    ClusterNodeHealth measure(Map<String, Integer> commonSettings, String reloadError) {
        usable = directory.usableSpace();
        isFull = usable < (isFull ? 2 * reserve : reserve);
        if (isSuspended && !isFull) {
            isSuspended = false;
            LOGGER.warn("disk has room again, node rejoins: usable={}", usable);
        }
        return new ClusterNodeHealth(isFull, usable, commonSettings, reloadError);
    }

    boolean isSuspended() {
        return isSuspended;
    }

    /** @param reports of the others, with their disk usage if this node {@link #isSuspended} */
    void run(ClusterMembershipRunner membership, NodeStatusReport own, List<NodeStatusReport> reports, ClusterView view)
            throws IOException {
        List<NodeStatusReport> all =
                Stream.concat(Stream.of(own), reports.stream()).toList();
        boolean isEnough = all.stream().filter(each -> !each.health().isFull()).count() >= settings.quorum();
        long successors = reports.stream()
                .filter(each -> !each.health().isFull()
                        && view.members().get(each.node()).role() != Role.LAGGING)
                .count();
        if (isFull && !isSuspended && successors >= view.quorum()) {
            isSuspended = true;
            LOGGER.warn(
                    "disk is full, node is suspended until there is room: usable={} required={} directory={}",
                    usable,
                    2 * reserve,
                    settings.directory().getParent());
        }
        membership.suspend(isSuspended);
        long needed = PeerStatusPoller.leader(reports)
                .map(leader -> leader.details().diskUsage())
                .orElse(0L);
        long ownUsage = isSuspended && needed > 0 ? directory.diskUsage() : 0;
        // Its own backlog may be what fills the disk, and it cannot apply acknowledgements while it is suspended.
        if (ownUsage > needed && ownUsage + usable >= needed + 2 * reserve) {
            membership.resync(new NodeResyncRequiredException(
                    NodeResyncReason.DISK_FULL,
                    "leader's files are smaller: ownBytes=" + ownUsage + " leaderBytes=" + needed));
        }
        updateShortage(own.role() == Role.LEADER && !isEnough ? all : List.of());
    }

    /** Nodes that are missing are no reason as long as those that are there have room. */
    private void updateShortage(List<NodeStatusReport> reports) {
        String full = reports.stream()
                .filter(each -> each.health().isFull())
                .map(each -> settings.members().get(each.node()).host() + " usableSpace="
                        + each.health().usableSpace())
                .collect(Collectors.joining(", "));
        String found = full.isEmpty() ? "" : "too few nodes have room: full=" + full;
        if (shortage.isEmpty() && !found.isEmpty()) {
            LOGGER.warn("cluster takes no more messages: {}", found);
        } else if (!shortage.isEmpty() && found.isEmpty()) {
            LOGGER.warn("cluster takes messages again");
        }
        shortage = found;
    }
}
