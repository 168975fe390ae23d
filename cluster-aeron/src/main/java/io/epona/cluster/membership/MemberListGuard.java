package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.files.RecordedMembers.Standing;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from starting Aeron until its record admits the configured member list, and takes the steps of the
 * {@link MemberListRule} that lead there. For one thread, except where stated.
 */
public final class MemberListGuard {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberListGuard.class);

    /**
     * How long a node waits before it logs why. Nodes that start together wait for each other briefly, which needs no
     * operator.
     */
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(3);

    private final NodeSettings settings;
    private final MemberList configured;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final NanoClock clock;
    private final long startNs;
    private final ChangedConditionLogger waiting = new ChangedConditionLogger();

    /** The node's Raft log and vote; null unless the node is waiting for its member list and can trust its files. */
    private volatile RaftFiles files;

    private record RaftFiles(RaftLogExtent log, long vote) {}

    public MemberListGuard(
            NodeSettings settings, NodeDataDirectories directory, PeerStatusPoller peers, NanoClock clock) {
        this.settings = settings;
        this.directory = directory;
        this.peers = peers;
        this.clock = clock;
        startNs = clock.nanoTime();
        configured = settings.memberList();
    }

    /** The extent of the node's Raft log; null unless the node is waiting for its member list. Any thread. */
    RaftLogExtent log() {
        RaftFiles read = files;
        return read == null ? null : read.log();
    }

    /**
     * This node's report. Any thread.
     *
     * @param runningLog its log if it participates
     */
    MemberListReport report(boolean isParticipating, RaftLogExtent runningLog) throws IOException {
        RaftFiles read = files;
        return new MemberListReport(
                settings.node(),
                directory.clusterId(),
                configured,
                isParticipating,
                directory.members().orElse(null),
                raftState(),
                read != null ? read.log() : isParticipating ? runningLog : null,
                read != null ? read.vote() : RaftVoteFile.NONE);
    }

    RaftState raftState() throws IOException {
        Optional<NodeResyncReason> reason = directory.resyncReason();
        if (!directory.isMember()) {
            return RaftState.EMPTY;
        } else if (reason.isEmpty() || reason.get().isRaftStateIntact()) {
            return RaftState.INTACT;
        }
        return reason.get() == NodeResyncReason.RESTORED ? RaftState.COPY : RaftState.LOST;
    }

    /** Whether the node may go on to start Aeron, or to resync. May block while it asks the others. */
    boolean permitsStart(List<NodeStatusReport> others) throws IOException {
        if (!directory.isMember()) {
            return inherit(others);
        } else if (directory.members().isEmpty() && !learnFirstRecord(others)) {
            return false;
        }
        learnLaterList(others);
        while (directory.members().filter(known -> !known.admits(configured)).isPresent()) {
            readFiles();
            switch (ask().next()) {
                case MemberListRule.Write(RecordedMembers next) -> write(next);
                case MemberListRule.Wait(String reason) -> {
                    logWait(reason, directory.members().orElseThrow().current());
                    return false;
                }
            }
        }
        files = null;
        return true;
    }

    /**
     * Records a change that was completed without this node, if a peer runs with another list; returns whether there
     * was one. A machine that was replaced would otherwise canvass under the number of its successor.
     */
    public boolean learnLaterList(List<NodeStatusReport> others) throws IOException {
        Optional<RecordedMembers> own = directory.members();
        if (own.isEmpty()
                || others.stream()
                        .filter(NodeStatusReport::isParticipating)
                        .allMatch(other -> other.state().members().equals(settings.describe()))) {
            return false;
        }
        MemberListRule rule = ask();
        Optional<RecordedMembers> later = rule.latest()
                .filter(latest -> latest.generation() > own.get().generation()
                        && !latest.current().equals(configured));
        if (later.isPresent()) {
            directory.recordMembers(rule.learn(later.get()));
        }
        return later.isPresent();
    }

    /**
     * Gives an empty node its record, from the other nodes if they have the same list. Always returns true, because
     * such a node votes only after a resync from a leader with that list.
     */
    private boolean inherit(List<NodeStatusReport> others) throws IOException {
        Optional<RecordedMembers> latest =
                PeerStatusPoller.leader(others).isPresent() ? ask().latest() : Optional.empty();
        directory.recordMembers(latest.filter(known -> known.current().equals(configured))
                .map(known -> known.with(Standing.ADMITTED))
                .orElseGet(() -> RecordedMembers.first(configured)));
        return true;
    }

    /**
     * Asks the other nodes for the member list of a directory in which an earlier build has recorded none. If nobody
     * knows it, the node starts without a record, since a cluster could otherwise not be upgraded. Returns false if the
     * node must wait.
     */
    private boolean learnFirstRecord(List<NodeStatusReport> others) throws IOException {
        MemberListRule rule = ask();
        Optional<RecordedMembers> latest = rule.latest();
        List<NodeStatusReport> running =
                others.stream().filter(NodeStatusReport::isParticipating).toList();
        List<NodeStatusReport> differing = running.stream()
                .filter(other -> !other.state().members().equals(settings.describe()))
                .toList();
        boolean isServed = running.stream().anyMatch(other -> other.role().isHealthy() && !differing.contains(other));
        if (latest.isEmpty() && (differing.isEmpty() || isServed)) {
            return true;
        }
        Optional<RecordedMembers> found = latest.or(() -> servedList(differing).map(RecordedMembers::first));
        if (found.isPresent()) {
            directory.recordMembers(rule.learn(found.get()));
        } else {
            logWait(
                    "a node takes part with another list; give all the list that they had: other="
                            + differing.getFirst().node(),
                    "unknown");
        }
        return found.isPresent();
    }

    /** The list of the leader, or of two followers: one alone may be the node that is misconfigured. */
    private static Optional<MemberList> servedList(List<NodeStatusReport> reports) {
        List<String> followed = reports.stream()
                .filter(other -> other.role() == Role.FOLLOWER)
                .map(other -> other.state().members())
                .toList();
        return PeerStatusPoller.leader(reports)
                .map(leader -> leader.state().members())
                .or(() -> followed.stream()
                        .filter(list -> followed.indexOf(list) != followed.lastIndexOf(list))
                        .findFirst())
                .map(MemberList::ofDescription);
    }

    /**
     * Records the list of a node that has started without a record, once it leads or follows with it, and no node runs
     * with another. A mistyped list that was recorded at the start could not be corrected. Any thread.
     */
    public static void recordOnceProven(
            NodeDataDirectories directory, NodeStatusReport own, List<NodeStatusReport> others) throws IOException {
        String list = own.state().members();
        if (own.role().isHealthy()
                && directory.members().isEmpty()
                && others.stream()
                        .filter(NodeStatusReport::isParticipating)
                        .allMatch(other -> other.state().members().equals(list))) {
            directory.recordMembers(RecordedMembers.first(MemberList.ofDescription(list)));
        }
    }

    private void readFiles() throws IOException {
        if (files == null && raftState() != RaftState.LOST) {
            try {
                files = new RaftFiles(
                        new RaftLogStartupRepair(settings.directory()).inspect(),
                        RaftVoteFile.read(settings.directory()));
            } catch (NodeResyncRequiredException e) {
                directory.requireResync(e);
            }
        }
    }

    private MemberListRule ask() throws IOException {
        Set<MemberEndpoints> addresses = new HashSet<>(configured.addresses());
        directory.members().ifPresent(known -> {
            addresses.addAll(known.current().addresses());
            addresses.addAll(known.pledge() == null ? List.of() : known.pledge().addresses());
        });
        addresses.remove(settings.own());
        return new MemberListRule(report(false, null), peers.pollMemberLists(addresses));
    }

    private void write(RecordedMembers next) throws IOException {
        if (next.admits(configured) && files != null && next.term() > files.vote()) {
            // Quorums of two lists need not overlap, and could each elect a leader for one term.
            RaftVoteFile.raise(settings.directory(), next.term());
        }
        directory.recordMembers(next);
        if (next.admits(configured)) {
            LOGGER.info("member list is recorded: members={} generation={}", configured, next.generation());
        }
    }

    private void logWait(String reason, Object recorded) {
        if (clock.nanoTime() - startNs >= QUIET_NS && waiting.isDue(reason)) {
            LOGGER.warn(
                    "node waits, since cluster.members has changed: {} recorded={} configured={}",
                    reason,
                    recorded,
                    configured);
        }
    }
}
