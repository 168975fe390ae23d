package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.OfflineReplicationPreview;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.JournalIntegrityCheck;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.CommittedBatchSearch;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.journal.JournalOpenException;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a node's files with a verified copy of another node's. A node that has lost Raft state must not vote before it has all
 * that it may have acknowledged:
 *
 * <ol>
 *   <li>A message was committed by nodes 0 and 1. Node 2 was behind.
 *   <li>Node 1 loses its disk and starts empty, and node 0 fails.
 *   <li>Nodes 1 and 2 are a quorum. They elect one of them, and the message is gone.
 * </ol>
 *
 * So it copies only while the others have a leader, and up to that leader's commit position. A node whose Raft state is intact
 * needs no leader: any log that is as recent as its own will do. For one thread.
 */
final class Resync {
    private static final Logger LOGGER = LoggerFactory.getLogger(Resync.class);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int CONFIRMATION_POLLS = 3;
    private static final long MAX_RETRY_DELAY_S = 60;
    private static final NodeStatusReport.Query DISK_USAGE = new NodeStatusReport.Query(Long.MAX_VALUE, true);

    private final NodeSettings settings;
    private final NodeDiskBudget budget;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final ClusterNodeCounters counters;
    private final BooleanSupplier isClosed;
    private final long heartbeatTimeoutNs;
    private final long startNs = System.nanoTime();
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private final Map<Integer, Integer> failuresBySource = new HashMap<>();
    private long progressNs;
    private boolean isInspected;
    private boolean isRefreshing;
    private volatile RaftLogExtent ownLog;

    /** A copy that is complete but damaged. */
    private static final class DamagedCopyException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedCopyException(String message, Throwable cause) {
            super("copy fails its verification: " + message, cause);
        }
    }

    Resync(
            NodeSettings settings,
            NodeDiskBudget budget,
            NodeDataDirectories directory,
            PeerStatusPoller peers,
            ClusterNodeCounters counters,
            BooleanSupplier isClosed) {
        this.settings = settings;
        this.budget = budget;
        this.directory = directory;
        this.peers = peers;
        this.counters = counters;
        this.isClosed = isClosed;
        heartbeatTimeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.heartbeatTimeoutMs());
    }

    /** Null unless the node has a Raft log without damage. Any thread. */
    RaftLogExtent ownLog() {
        return ownLog;
    }

    private NodeResyncReason reason() {
        return directory.resyncReason().orElse(NodeResyncReason.RAFT_STATE_LOST);
    }

    private void inspectOwnLog() throws IOException {
        if (!isInspected && (reason().isRaftStateIntact() || reason() == NodeResyncReason.RESTORED)) {
            try {
                ownLog = new RaftLogStartupRepair(settings.directory()).inspect();
            } catch (NodeResyncRequiredException e) {
                directory.requireResync(e);
            }
        }
        isInspected = true;
    }

    /** Tries one source, if there is a safe one; returns whether the node may start. */
    boolean attempt(List<NodeStatusReport> others) throws IOException {
        inspectOwnLog();
        if (PeerStatusPoller.leader(others).isPresent()) {
            // Until then the leader may still commit by an acknowledgement that this node has sent before it stopped.
            await(startNs + heartbeatTimeoutNs);
            return copyWithLeader(peers.poll(DISK_USAGE));
        } else if (ownLog == null) {
            return false;
        } else if (reason() == NodeResyncReason.RESTORED) {
            return settleRestored(others);
        }
        Optional<NodeStatusReport> source = choose(others.stream()
                .filter(other -> other.isParticipating() && other.log() != null)
                .filter(other -> reason() == NodeResyncReason.JOURNAL_DAMAGED
                        || other.log().isAsRecentAs(ownLog)));
        return source.isPresent() && copy(source.get(), this::acceptIfRecent);
    }

    /**
     * Replaces the outdated copy of a node that waits to be added. If the leader adds it meanwhile, the old copy was still recent enough,
     * so the node gives the new one up.
     *
     * @param log of the old copy; null if that is unfit
     */
    void refresh(RaftLogExtent log) throws IOException {
        ownLog = log;
        isRefreshing = log != null;
        try {
            await(startNs + heartbeatTimeoutNs);
            copyWithLeader(peers.poll(DISK_USAGE));
        } finally {
            isRefreshing = false;
            isInspected = false;
            ownLog = null;
        }
    }

    /** Picks the source with the fewest failed copies, and among equals prefers a follower to the leader. */
    private Optional<NodeStatusReport> choose(Stream<NodeStatusReport> sources) {
        return sources.min(
                Comparator.<NodeStatusReport, Integer>comparing(other -> failuresBySource.getOrDefault(other.node(), 0))
                        .thenComparing(other -> other.role() == Role.LEADER));
    }

    private boolean copyWithLeader(List<NodeStatusReport> others) throws IOException {
        long askedNs = System.nanoTime();
        Optional<NodeStatusReport> found = PeerStatusPoller.leader(others);
        if (found.isEmpty()) {
            return false;
        }
        NodeJoinState leader = found.get().state();
        // An earlier release reports no term as a follower, and gives no files as the leader.
        Optional<NodeStatusReport> source = choose(others.stream()
                .filter(other ->
                        other == found.get() || !found.get().replication().isLagging(other.node()))
                .filter(other -> other.log() == null
                        ? other.role() == Role.FOLLOWER
                        : other.role().isHealthy() && other.state().term() == leader.term()));
        if (source.isEmpty()) {
            return false;
        }
        // Confirm the leader in parallel with the copy, so that an election during a long copy need not invalidate it.
        CompletableFuture<Boolean> isConfirmed = CompletableFuture.supplyAsync(
                () -> isStillLeader(leader, askedNs),
                task -> ClusterNodeThreads.daemon("epona-resync", task).start());
        if (!makeRoom(source.get(), isConfirmed)) {
            return false;
        }
        return copy(source.get(), copied -> {
            if (copied.end() < leader.logPosition() || copied.lastTerm() < leader.term()) {
                throw new IOException(
                        "it is behind the leader: end=" + copied.end() + " committed=" + leader.logPosition());
            } else if (!isConfirmed.join()) {
                throw new IOException("leader has changed: node=" + leader.node() + " term=" + leader.term());
            }
            // The node may have voted in this term. A later one has no leader: its voters would have deposed this one.
            accept(leader.term());
        });
    }

    /**
     * A leader that is cut off or stalled reports for a while that it still leads, so a quorum must be in its term. A busy node may
     * miss a poll.
     */
    private boolean isStillLeader(NodeJoinState leader, long askedNs) {
        await(askedNs + 2 * heartbeatTimeoutNs);
        Set<Integer> inTerm = new HashSet<>();
        for (int poll = 0; poll < CONFIRMATION_POLLS; poll++) {
            peers.poll(NodeStatusReport.Query.NONE).stream()
                    .filter(other -> isInTerm(other, leader))
                    .forEach(other -> inTerm.add(other.node()));
            if (inTerm.contains(leader.node()) && inTerm.size() >= settings.quorum()) {
                return true;
            }
        }
        return false;
    }

    /** An earlier release reports no term as a follower. */
    private static boolean isInTerm(NodeStatusReport other, NodeJoinState leader) {
        return other.role().isHealthy()
                && (other.state().term() == leader.term() || other.log() == null && other.role() == Role.FOLLOWER);
    }

    /** The old files stay until the new ones are verified, unless only their removal makes room. */
    private boolean makeRoom(NodeStatusReport source, CompletableFuture<Boolean> isLeaderConfirmed) throws IOException {
        long needed = source.details().diskUsage() + budget.afterResync();
        long usable = directory.usableSpace();
        if (usable >= needed) {
            return true;
        } else if (!isLeaderConfirmed.join()) {
            return false;
        } else if (reason() == NodeResyncReason.DIVERGED || usable + directory.diskUsage() < needed) {
            logObstacle(source, new IOException("disk has no room for the copy: neededMb=" + (needed >> 20)));
            return false;
        }
        ownLog = null;
        directory.discard();
        return true;
    }

    private void acceptIfRecent(RaftLogExtent copied) throws IOException {
        if (copied.isAsRecentAs(ownLog)) {
            accept(RaftVoteFile.NONE);
        } else if (reason() == NodeResyncReason.JOURNAL_DAMAGED) {
            // The node's own log has more, and brings the copied journal up to date.
            directory.acceptJournal();
        } else {
            throw new IOException("it is behind this node: end=" + copied.end() + " ownEnd=" + ownLog.end());
        }
    }

    /** Without a leader, and with the logs of all members at hand, the most recent one has all that is left. */
    private boolean settleRestored(List<NodeStatusReport> others) throws IOException {
        if (others.size() < settings.members().size() - 1 || others.stream().anyMatch(other -> other.log() == null)) {
            return false;
        }
        NodeStatusReport best = others.stream()
                .reduce((one, other) -> one.log().isAsRecentAs(other.log()) ? one : other)
                .orElseThrow();
        if (ownLog.isAsRecentAs(best.log())) {
            LOGGER.warn("node starts from a copy of its directory, since no member has a more recent log");
            RaftVoteFile.raise(settings.directory(), ownLog.lastTerm() + 1);
            directory.claim();
            return true;
        }
        Optional<NodeStatusReport> source = choose(others.stream()
                .filter(other -> other.isParticipating() && other.log().isAsRecentAs(best.log())));
        return source.isPresent()
                && copy(source.get(), copied -> {
                    if (!copied.isAsRecentAs(best.log())) {
                        throw new IOException("its log is shorter than it has said: end=" + copied.end());
                    }
                    accept(copied.lastTerm() + 1);
                });
    }

    private void accept(long leastVote) throws IOException {
        long ownVote = ownLog == null ? RaftVoteFile.NONE : RaftVoteFile.read(settings.directory());
        RaftVoteFile.raise(directory.clusterDraft(), Math.max(leastVote, ownVote));
        keepDivergedFiles();
        directory.acceptDraft();
        settings.membership().load();
    }

    /**
     * Whatever the reason for the resync, the old files stay if the copy lacks a batch that they hold as committed. No comparison of
     * terms shows that if a quorum has forgotten a term, and used its number again.
     */
    private void keepDivergedFiles() throws IOException {
        if (ResyncJournalFile.journalId(directory.journal()) == ResyncJournalFile.NO_JOURNAL) {
            return;
        }
        OfflineReplicationPreview journal;
        try {
            journal = new OfflineReplicationPreview(directory.journal());
        } catch (IOException | JournalOpenException e) {
            LOGGER.info("old journal cannot be compared with the copy: cause={}", e.getMessage());
            return;
        }
        if (CommittedBatchSearch.isMissing(journal, directory.clusterDraft())) {
            directory.requireResync(new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "journal has committed batches that the copy lacks: lastBatch="
                            + journal.head().batchId()));
        }
    }

    /** Copies the whole journal of an origin that runs an earlier release; returns whether that has succeeded. */
    boolean copyOrigin(NodeStatusReport origin) throws IOException {
        return copy(origin, copied -> directory.acceptJournal());
    }

    @FunctionalInterface
    private interface Acceptance {
        /** @throws IOException to reject the copy */
        void accept(RaftLogExtent copied) throws IOException;
    }

    private boolean copy(NodeStatusReport source, Acceptance acceptance) throws IOException {
        MemberEndpoints member = settings.members().get(source.node());
        long beganNs = System.nanoTime();
        progressNs = beganNs;
        counters.totalBytes.set(source.details().diskUsage());
        LOGGER.info(
                "resync begins: from={} reason={} bytes={}",
                source.node(),
                directory.resyncReason().map(NodeResyncReason::name).orElse(isRefreshing ? "OUTDATED" : "EMPTY"),
                source.details().diskUsage() == 0 ? "unknown" : source.details().diskUsage());
        try (PeerConnection call = peers.connect(member)) {
            directory.createDraft();
            long end = call.fetch(directory, this::onCopied);
            acceptance.accept(verify(end));
            counters.resyncs.incrementAndGet();
            long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
            LOGGER.info("resync complete: from={} logPosition={} tookMs={}", source.node(), end, tookMs);
            return true;
        } catch (IOException e) {
            logObstacle(source, e);
            // Completes a replacement that has failed halfway, or deletes the draft.
            directory.open();
            int failures = failuresBySource.merge(source.node(), 1, Integer::sum);
            if (e instanceof DamagedCopyException) {
                requestScrub(member);
                await(System.nanoTime() + TimeUnit.SECONDS.toNanos(Math.min(MAX_RETRY_DELAY_S, 5L * (failures - 1))));
            }
            return false;
        } finally {
            counters.copiedBytes.set(0);
            counters.totalBytes.set(0);
        }
    }

    private void onCopied(int length) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw new InterruptedIOException("node is stopping");
        } else if (isRefreshing && settings.isVoter()) {
            throw new InterruptedIOException("node has become a member with its earlier copy");
        }
        long copied = counters.copiedBytes.addAndGet(length);
        if (System.nanoTime() - progressNs > PROGRESS_INTERVAL_NS) {
            progressNs = System.nanoTime();
            LOGGER.info("resync in progress: copiedBytes={} totalBytes={}", copied, counters.totalBytes.get());
        }
    }

    private RaftLogExtent verify(long expectedEnd) throws IOException {
        try {
            JournalIntegrityCheck.run(directory.journalDraft(), length -> {});
            settings.membership().carryOverTo(directory.clusterDraft());
            RaftLogExtent copied = new RaftLogStartupRepair(directory.clusterDraft()).verify();
            if (copied.end() != expectedEnd) {
                throw new DamagedCopyException(
                        "Raft log ends early: end=" + copied.end() + " expected=" + expectedEnd, null);
            }
            return copied;
        } catch (NodeResyncRequiredException e) {
            throw new DamagedCopyException(e.getMessage(), e);
        }
    }

    private void requestScrub(MemberEndpoints member) {
        try (PeerConnection call = peers.connect(member)) {
            call.request(PeerRequestServer.ASK_SCRUB).read();
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", member.text(), e.getMessage());
        }
    }

    private void logObstacle(NodeStatusReport source, IOException cause) {
        if (!isClosed.getAsBoolean() && failureLogger.isDue(source.node() + " " + cause.getMessage())) {
            LOGGER.warn(
                    "resync fails, and is tried again: from={} cause={}", source.node(), FileErrors.describe(cause));
        }
    }

    private void await(long deadlineNs) {
        while (System.nanoTime() - deadlineNs < 0 && !isClosed.getAsBoolean()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }
}
