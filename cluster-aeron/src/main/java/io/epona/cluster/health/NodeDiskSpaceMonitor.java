package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogRoom;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.raft.RaftStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures this node's disk, and carries out the {@link ClusterDiskRule}. The public methods are for any thread. */
public final class NodeDiskSpaceMonitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeDiskSpaceMonitor.class);

    /** How long a full node that does not respond still bounds the backlog, so that it can return from a restart. */
    private static final long RESTART_GRACE_NS = TimeUnit.SECONDS.toNanos(60);

    private final NanoClock clock;
    private final NodeSettings settings;
    private final NodeDiskBudget budget;
    private final NodeDataDirectories directory;
    private final AtomicLong proposed = new AtomicLong();
    private final Map<Integer, LastFull> lastFull = new HashMap<>();
    private final SpareRoom spareRoom = new SpareRoom();
    private MemberList members;
    private volatile CompactionAllowance compaction;
    private boolean isFull;
    private boolean isSuspended;
    private boolean isRejecting;
    private long proposedAtRound;
    private long proposedAtRoundBefore;
    private volatile long usage;
    private volatile SendAllowance allowance = SendAllowance.UNLIMITED;

    private record LastFull(NodeDisk disk, long seenNs) {}

    NodeDiskSpaceMonitor(NodeSettings settings, NodeDiskBudget budget, NodeDataDirectories directory, NanoClock clock) {
        this.clock = clock;
        this.settings = settings;
        this.budget = budget;
        this.directory = directory;
        members = settings.memberList();
        compaction = new CompactionAllowance(members.size(), clock.nanoTime());
    }

    /** This node, as the leader, has proposed a batch of this many bytes. */
    public void onProposed(int length) {
        proposed.addAndGet(length);
    }

    /** The reason why the cluster rejects sends, or an empty string. */
    public String shortage() {
        return allowance.shortageAt(proposed.get());
    }

    /** How much all journals can grow before a node is full. */
    public long journalRoom() {
        return allowance.journalRoom();
    }

    /** See {@link SpareRoom}. */
    public boolean hasSpareRoom() {
        return spareRoom.isLeft();
    }

    /** How long the leader's journal may be for the full nodes to hold it; unlimited if none is full. */
    public long journalCapacity() {
        return allowance.journalCapacity();
    }

    /**
     * Whether compaction may write more without purging the part of the Raft log that a member still needs, or has
     * waited long enough for that member. Its copies must not use up the allowance for sends either.
     */
    public boolean hasLogRoomForCopies() {
        return compaction.permits(proposed.get(), clock.nanoTime()) && allowance.permitsCopies(proposed.get());
    }

    /** See {@link NodeDisk#usage}. */
    public long usage() {
        return usage;
    }

    /** How large this node's files may be without its disk being full. Lists its directories. */
    public long capacity() {
        return directory.usableSpace() + directory.diskUsage() + directory.draftUsage() - budget.roomAgain();
    }

    /** Begins a round. */
    ClusterNodeHealth measure(
            Optional<ClusterParticipation> membership,
            long syncMicros,
            Map<String, Integer> commonSettings,
            String reloadError) {
        // A peer's report is from its own last round.
        proposedAtRoundBefore = proposedAtRound;
        proposedAtRound = proposed.get();
        long free = directory.usableSpace();
        // If the journal cannot write, report no usable space, so that the node counts as full. A resync could still
        // use the free space, so it is added to the usage below.
        long usable = membership.filter(ClusterParticipation::isOutOfSpace).isPresent() ? 0 : free;
        isFull = usable < (isFull ? budget.roomAgain() : budget.reserve());
        boolean isOut =
                isSuspended || membership.isEmpty() || directory.resyncReason().isPresent();
        usage = isFull || isOut ? directory.diskUsage() + directory.draftUsage() + free - usable : 0;
        String failingJobs = membership.map(ClusterParticipation::failingJobs).orElse("");
        String sendErrors = membership
                .flatMap(ClusterParticipation::status)
                .map(RaftStatus::sendErrors)
                .orElse("");
        return new ClusterNodeHealth(isFull, usable, syncMicros, commonSettings, reloadError, failingJobs, sendErrors);
    }

    boolean isSuspended() {
        return isSuspended;
    }

    /** @param reports of the others, with their disk usage if this node {@link #isSuspended} */
    void run(
            ClusterParticipation membership,
            NodeStatusReport report,
            List<NodeStatusReport> reports,
            ClusterView view) {
        follow(MemberList.ofDescription(report.state().members()));
        NodeDisk own = NodeDisk.of(report, report.role());
        List<NodeDisk> disks = new ArrayList<>(List.of(own));
        for (NodeStatusReport other : reports) {
            boolean isLagging = view.members().get(other.node()).role() == Role.LAGGING;
            if (!other.health().equals(ClusterNodeHealth.UNKNOWN)) {
                disks.add(NodeDisk.of(other, isLagging ? Role.LAGGING : other.role()));
            }
        }
        ClusterDiskRule rule = new ClusterDiskRule(budget, members.size(), disks);
        allow(SendAllowance.of(rule, absentFull(rule), proposedAtRoundBefore, this::host), own);
        spareRoom.update(rule, own, directory::journalUsage);
        RaftLogRoom room = rule.logRoom(own, directory::journalUsage);
        membership.limitLog(room);
        // Compaction may use half of the Raft log that is kept for lagging members. The other half is for the clients'
        // writes.
        compaction.update(own, disks, room.catchUpLength() / 2, proposedAtRound, clock.nanoTime());
        long leaderUsage = PeerStatusPoller.leader(reports)
                .map(leader -> leader.details().diskUsage())
                .orElse(0L);
        // Its own backlog may be what fills the disk, and it cannot apply acknowledgements while it is suspended.
        if (isSuspended && own.isFull() && rule.hasRoomWithCopy(own, leaderUsage)) {
            membership.resync(new NodeResyncRequiredException(
                    NodeResyncReason.DISK_FULL,
                    "leader's files are smaller: ownBytes=" + own.usage() + " leaderBytes=" + leaderUsage));
        } else {
            suspend(isSuspended ? rule.staysOut(own) : rule.mustLeave(own), own);
        }
        membership.suspend(isSuspended);
    }

    /** Forgets the machines that have left. */
    private void follow(MemberList next) {
        if (!next.equals(members)) {
            lastFull.keySet().removeIf(node -> !next.has(node, members.address(node)));
            compaction = new CompactionAllowance(next.size(), clock.nanoTime());
            members = next;
        }
    }

    private String host(int node) {
        return members.address(node).host();
    }

    private List<NodeDisk> absentFull(ClusterDiskRule rule) {
        long nowNs = clock.nanoTime();
        rule.disks().forEach(disk -> lastFull.remove(disk.node()));
        lastFull.values().removeIf(last -> nowNs - last.seenNs() > RESTART_GRACE_NS);
        List<NodeDisk> absent = lastFull.values().stream().map(LastFull::disk).toList();
        rule.storing().stream()
                .filter(NodeDisk::isFull)
                .forEach(disk -> lastFull.put(disk.node(), new LastFull(disk, nowNs)));
        return absent;
    }

    /** Updates the send allowance. Followers do so too, so that it is current when they are elected. */
    private void allow(SendAllowance next, NodeDisk own) {
        allowance = next;
        boolean wasRejecting = isRejecting;
        isRejecting = next.isFull() && own.role() == Role.LEADER;
        if (isRejecting && !wasRejecting) {
            LOGGER.warn("cluster takes no more messages: {}", next.shortage());
        } else if (wasRejecting && !next.isFull()) {
            LOGGER.warn("cluster takes messages again");
        }
    }

    private void suspend(boolean isToStop, NodeDisk own) {
        if (isToStop && !isSuspended) {
            LOGGER.warn(
                    "disk is full, node is suspended until there is room: usable={} required={} directory={}",
                    own.usable(),
                    budget.roomAgain(),
                    settings.directory().getParent());
        } else if (isSuspended && !isToStop && own.isFull()) {
            LOGGER.warn("disk is full, but node rejoins since no quorum has room without it: usable={}", own.usable());
        } else if (isSuspended && !isToStop) {
            LOGGER.warn("disk has room again, node rejoins: usable={}", own.usable());
        }
        isSuspended = isToStop;
    }
}
