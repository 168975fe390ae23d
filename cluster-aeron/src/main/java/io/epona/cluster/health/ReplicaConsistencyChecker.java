package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.membership.ClusterJoinCoordinator;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.raft.RaftStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a participating node with the reports of the others, and restarts or resyncs it if it cannot follow. For one
 * thread.
 */
final class ReplicaConsistencyChecker {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaConsistencyChecker.class);
    private static final long MIN_STALL_MS = 10_000;
    private static final long MIN_SILENCE_MS = 5_000;
    private static final int STALL_HEARTBEATS = 8;

    /** Two nodes that find damage at the same moment must not both leave. */
    private static final long TURN_NS = TimeUnit.SECONDS.toNanos(2);

    private final NanoClock clock;
    private final NodeSettings settings;
    private final PeerStatusPoller peers;
    private final ProgressWatchdog watchdog;
    private long sparedSinceNs;
    private long steppedDownNs;
    private RaftStatus lastStatus;
    private int silentRounds;

    ReplicaConsistencyChecker(NodeSettings settings, PeerStatusPoller peers, NanoClock clock) {
        this.peers = peers;
        this.clock = clock;
        this.settings = settings;
        sparedSinceNs = clock.nanoTime();
        steppedDownNs = clock.nanoTime();
        long stallMs = Math.max(MIN_STALL_MS, (long) STALL_HEARTBEATS * settings.heartbeatTimeoutMs());
        long stallNs = TimeUnit.MILLISECONDS.toNanos(stallMs) + settings.node() * TURN_NS;
        watchdog = new ProgressWatchdog(stallNs, clock.nanoTime());
    }

    /** @param lastCommitted as it was when the reports were asked for */
    void run(
            ClusterParticipation membership,
            LastCommittedJournalBatch lastCommitted,
            List<NodeStatusReport> reports,
            ClusterView view) {
        Optional<RaftStatus> status = membership.status();
        try {
            ClusterJoinCoordinator.foreignMembers(settings, peers);
            if (status.isPresent()) {
                watchRaftThread(membership, status.get());
                ClusterParticipation.requireCommitted(lastCommitted, reports);
                requireReachableLog(status.get(), reports);
                repairLatentDamage(membership, view);
            }
            reports.stream()
                    .filter(peer -> peer.isParticipating() && peer.log() != null)
                    .forEach(peer -> watchdog.onPeerLog(peer.node(), peer.log().end()));
            watchProgress(membership, status, reports);
        } catch (NodeResyncRequiredException e) {
            membership.resync(e);
        } catch (IOException e) {
            membership.fail(e);
        }
    }

    /**
     * Some of Aeron's waits have no deadline. A leader that hangs in one keeps its clients from the next leader. Rounds
     * are counted instead of time, which also passes while the process is paused.
     */
    private void watchRaftThread(ClusterParticipation membership, RaftStatus status) {
        silentRounds = status == lastStatus && !membership.isApplying() ? silentRounds + 1 : 0;
        lastStatus = status;
        long limitMs = Math.max(MIN_SILENCE_MS, 2L * settings.heartbeatTimeoutMs());
        if (silentRounds == limitMs / PeerHealthMonitor.INTERVAL_MS) {
            LOGGER.error(
                    "Raft thread is blocked, and is restarted; check this node's disk: at={}", membership.raftStack());
            membership.restart();
        }
    }

    /** Aeron would ask for ever for what the leader, or the only node that could become it, has purged. */
    private static void requireReachableLog(RaftStatus own, List<NodeStatusReport> reports) {
        if (own.role() != Role.ELECTING) {
            return;
        }
        Optional<NodeStatusReport> leader = PeerStatusPoller.leader(reports);
        List<NodeStatusReport> sources = leader.map(List::of)
                .orElseGet(() -> reports.stream()
                        .filter(other -> other.isParticipating()
                                && other.log() != null
                                && other.log().end() > own.log().end())
                        .toList());
        if (!sources.isEmpty()
                && sources.stream()
                        .allMatch(other -> other.state().logStart() > own.log().end())) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.LEFT_BEHIND,
                    "node was away for longer than the others keep their log: logEnd="
                            + own.log().end() + " other=" + sources.getFirst().node() + " logStart="
                            + sources.getFirst().state().logStart());
        }
    }

    private void repairLatentDamage(ClusterParticipation membership, ClusterView view) {
        long nowNs = clock.nanoTime();
        Optional<NodeResyncRequiredException> damage = membership.scanner().damage();
        if (damage.isEmpty() || !view.canStop(view.node())) {
            sparedSinceNs = nowNs;
        } else if (nowNs - sparedSinceNs > view.node() * TURN_NS) {
            throw damage.get();
        }
        // A follower may be unable to catch up from the damaged log, and can from another leader's.
        boolean isInTheWay = damage.isPresent()
                && view.self().role() == Role.LEADER
                && view.members().stream().anyMatch(member -> member.role() == Role.ELECTING);
        if (!isInTheWay) {
            steppedDownNs = nowNs;
        } else if (nowNs - steppedDownNs > TURN_NS) {
            steppedDownNs = nowNs;
            membership.stepDown();
        }
    }

    private void watchProgress(
            ClusterParticipation membership, Optional<RaftStatus> status, List<NodeStatusReport> reports) {
        long position = Math.max(
                membership.logPosition(), status.map(own -> own.log().end()).orElse(0L));
        if (watchdog.isStalled(condition(membership, status, reports), position, clock.nanoTime())) {
            PeerStatusPoller.leader(reports).ifPresent(leader -> requireSameHistory(membership, leader));
            LOGGER.warn(
                    "node makes no progress although a quorum responds, and restarts replication; if this repeats, check"
                            + " the disks, and with epona doctor that UDP passes between the nodes: logEnd={}",
                    position);
            membership.restart();
        }
    }

    /**
     * A stall is no evidence against the files, since the network or a disk may be the cause. But a quorum that has
     * forgotten a term can use it again, and then only the entries tell the two histories apart.
     */
    private void requireSameHistory(ClusterParticipation membership, NodeStatusReport leader) {
        MemberEndpoints address = settings.members().get(leader.node());
        LastCommittedJournalBatch lastCommitted = membership.member().head();
        long position = lastCommitted.logPosition();
        if (leader.state().term() >= lastCommitted.batchId().term() && peers.lacksEntryEndingAt(address, position)) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "leader's log lacks an entry that this node has committed: logPosition=" + position + " leader="
                            + leader.node());
        }
        // Nothing truncates the uncommitted end of the leader's own term.
        RaftLogExtent log = membership.status().map(RaftStatus::log).orElse(RaftLogExtent.EMPTY);
        if (log.lastTerm() == leader.state().term()
                && log.end() <= leader.state().logPosition()
                && peers.lacksEntryEndingAt(address, log.end())) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.LEFT_BEHIND,
                    "leader's log does not continue this node's: logEnd=" + log.end() + " leader=" + leader.node());
        }
    }

    private ProgressWatchdog.Condition condition(
            ClusterParticipation membership, Optional<RaftStatus> status, List<NodeStatusReport> reports) {
        if (status.filter(own -> own.role().isHealthy()).isPresent()) {
            return ProgressWatchdog.Condition.HEALTHY;
        } else if (status.isEmpty() || membership.isApplying()) {
            // Aeron stays stopped while the disk is full, hangs or fails, which is no evidence against the files.
            return ProgressWatchdog.Condition.BUSY;
        } else if (reports.stream().filter(NodeStatusReport::isParticipating).count() + 1 < settings.quorum()) {
            return ProgressWatchdog.Condition.NO_QUORUM;
        }
        return PeerStatusPoller.leader(reports).isPresent()
                ? ProgressWatchdog.Condition.BEHIND_LEADER
                : ProgressWatchdog.Condition.NO_LEADER;
    }
}
