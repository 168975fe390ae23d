package io.epona.cluster.membership;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.membership.NodeLifecycle.Handler;
import io.epona.cluster.membership.NodeLifecycle.Step;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a node's files with a verified copy of another node's. A node that has lost Raft state must not vote before
 * it has all that it may have acknowledged:
 *
 * <ol>
 *   <li>A message was committed by nodes 0 and 1. Node 2 was behind.
 *   <li>Node 1 loses its disk and starts empty, and node 0 fails.
 *   <li>Nodes 1 and 2 are a quorum. They elect one of them, and the message is gone.
 * </ol>
 *
 * So it copies only while the others have a leader, and up to that leader's commit position. A node whose Raft state is
 * intact needs no leader: any log that is as recent as its own will do. These are steps of the {@link NodeLifecycle}.
 */
final class Resync implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Resync.class);

    /**
     * In heartbeat timeouts. A leader that waits for its disk keeps its role for up to three, and reads the
     * acknowledgements only then. They count for one more.
     */
    private static final int EXPIRY_TIMEOUTS = 4;

    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_RETRY_DELAY_S = 60;
    private static final NodeStatusReport.Query DISK_USAGE = new NodeStatusReport.Query(Long.MAX_VALUE, true);

    private final NodeLifecycle lifecycle;
    private final NodeSettings settings;
    private final NodeDiskBudget budget;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final ClusterNodeCounters counters;
    private final BooleanSupplier isClosed;
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private final ResyncSources sources = new ResyncSources();

    /** The time until which a leader may still commit with an acknowledgement that this node sent before it stopped. */
    private final long expiredNs;

    private boolean isInspected;
    private boolean isRefreshing;
    private volatile RaftLogExtent ownLog;

    // These belong to the current attempt.
    private Handler<Boolean> onEnd;
    private Optional<LeaderConfirmation> confirmation = Optional.empty();
    private ResyncCopy copy;
    private long beganNs;
    private long progressNs;

    Resync(
            NodeLifecycle lifecycle,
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
        this.lifecycle = lifecycle;
        expiredNs = lifecycle.nowNs() + EXPIRY_TIMEOUTS * TimeUnit.MILLISECONDS.toNanos(settings.heartbeatTimeoutMs());
    }

    /** The extent of the node's own Raft log; null unless that is known to be undamaged. Any thread. */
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

    /** Tries one source, if there is a safe one. The handler is given whether the node's files are fit now. */
    void attempt(List<NodeStatusReport> others, Handler<Boolean> handler) {
        onEnd = handler;
        lifecycle.execute(this::inspectOwnLog, () -> {
            if (PeerStatusPoller.leader(others).isPresent()) {
                awaitExpiry();
            } else if (ownLog == null) {
                end(false);
            } else if (reason() == NodeResyncReason.RESTORED) {
                settleRestored(others);
            } else {
                copyWithoutLeader(others);
            }
        });
    }

    /**
     * Replaces the outdated copy of a node that waits to be added. If the leader adds it meanwhile, the old copy was
     * still recent enough, so the node gives the new one up.
     *
     * @param log of the old copy; null if that is unfit
     */
    void refresh(RaftLogExtent log, Step onDone) {
        ownLog = log;
        isRefreshing = log != null;
        onEnd = _ -> {
            isRefreshing = false;
            isInspected = false;
            ownLog = null;
            onDone.run();
        };
        awaitExpiry();
    }

    private void awaitExpiry() {
        lifecycle.enter(NodeState.EXPIRING);
        lifecycle.at(expiredNs, () -> lifecycle.start(() -> peers.poll(DISK_USAGE), this::copyWithLeader));
    }

    private void copyWithLeader(List<NodeStatusReport> others) throws IOException {
        Optional<NodeStatusReport> leader = PeerStatusPoller.leader(others);
        Optional<NodeStatusReport> found =
                leader.flatMap(known -> sources.choose(others.stream().filter(other -> keepsUp(other, known))));
        if (found.isEmpty()) {
            end(false);
            return;
        }
        NodeStatusReport source = found.get();
        confirmation = leader.map(known -> new LeaderConfirmation(lifecycle, settings, peers, known.state()));
        if (room() >= neededFor(source)) {
            copy(source, this::acceptIfConfirmed);
        } else {
            confirmation.orElseThrow().await(isConfirmed -> makeRoom(source, isConfirmed));
        }
    }

    /** Whether a node is up to date with the leader, and so can be the source. */
    private static boolean keepsUp(NodeStatusReport other, NodeStatusReport leader) {
        if (other != leader && leader.replication().isLagging(other.node())) {
            return false;
        }
        return other.role().isHealthy()
                && other.state().term() == leader.state().term();
    }

    private long room() {
        return directory.usableSpace() + directory.draftUsage();
    }

    private long neededFor(NodeStatusReport source) {
        return source.details().diskUsage() + budget.afterResync();
    }

    /**
     * Deletes the node's files and then copies, for a disk that cannot hold both sets. It gives up instead if the
     * leader is unconfirmed, the files have diverged, or the copy would still not fit.
     */
    private void makeRoom(NodeStatusReport source, boolean isLeaderConfirmed) throws IOException {
        long needed = neededFor(source);
        if (!isLeaderConfirmed) {
            end(false);
        } else if (reason() == NodeResyncReason.DIVERGED || room() + directory.diskUsage() < needed) {
            logObstacle(source.node(), new IOException("disk has no room for the copy: neededMb=" + (needed >> 20)));
            lifecycle.execute(directory::deleteDraft, () -> end(false));
        } else {
            lifecycle.enter(NodeState.DISCARDING);
            ownLog = null;
            lifecycle.execute(directory::discard, () -> copy(source, this::acceptIfConfirmed));
        }
    }

    private void acceptIfConfirmed(RaftLogExtent copied) throws IOException {
        NodeJoinState leader = confirmation.orElseThrow().leader();
        if (copied.end() < leader.logPosition() || copied.lastTerm() < leader.term()) {
            reject("it is behind the leader: end=" + copied.end() + " committed=" + leader.logPosition());
            return;
        }
        confirmation.orElseThrow().await(isConfirmed -> {
            if (isConfirmed) {
                // The node may have voted in this term. A later one has no leader: its voters would have deposed this
                // one.
                accept(leader.term());
            } else {
                reject("leader has changed: node=" + leader.node() + " term=" + leader.term());
            }
        });
    }

    private void copyWithoutLeader(List<NodeStatusReport> others) throws IOException {
        Stream<NodeStatusReport> safe = others.stream()
                .filter(other -> other.isParticipating() && other.log() != null)
                .filter(other -> reason() == NodeResyncReason.JOURNAL_DAMAGED
                        || other.log().isAsRecentAs(ownLog));
        copyOneOf(safe, this::acceptIfRecent);
    }

    private void acceptIfRecent(RaftLogExtent copied) {
        if (copied.isAsRecentAs(ownLog)) {
            accept(RaftVoteFile.NONE);
        } else if (reason() == NodeResyncReason.JOURNAL_DAMAGED) {
            // The node's own log has more, and brings the copied journal up to date.
            install(directory::acceptJournal);
        } else {
            reject("it is behind this node: end=" + copied.end() + " ownEnd=" + ownLog.end());
        }
    }

    /**
     * Resolves a copied directory while the cluster has no leader. Once all members have reported their logs, the most
     * recent one has all surviving data, so the node keeps its own log if it is that one, and otherwise copies.
     */
    private void settleRestored(List<NodeStatusReport> others) throws IOException {
        if (others.size() < settings.members().size() - 1 || others.stream().anyMatch(other -> other.log() == null)) {
            end(false);
            return;
        }
        NodeStatusReport best = others.stream()
                .reduce((one, other) -> one.log().isAsRecentAs(other.log()) ? one : other)
                .orElseThrow();
        if (ownLog.isAsRecentAs(best.log())) {
            LOGGER.warn("node starts from a copy of its directory, since no member has a more recent log");
            RaftVoteFile.raise(settings.directory(), ownLog.lastTerm() + 1);
            directory.claim();
            end(true);
            return;
        }
        Stream<NodeStatusReport> safe = others.stream()
                .filter(other -> other.isParticipating() && other.log().isAsRecentAs(best.log()));
        copyOneOf(safe, copied -> {
            if (copied.isAsRecentAs(best.log())) {
                accept(copied.lastTerm() + 1);
            } else {
                reject("its log is shorter than it has said: end=" + copied.end());
            }
        });
    }

    private void copyOneOf(Stream<NodeStatusReport> safe, Handler<RaftLogExtent> onVerified) throws IOException {
        Optional<NodeStatusReport> source = sources.choose(safe);
        if (source.isPresent()) {
            copy(source.get(), onVerified);
        } else {
            end(false);
        }
    }

    private void copy(NodeStatusReport source, Handler<RaftLogExtent> onVerified) {
        lifecycle.enter(NodeState.COPYING);
        copy = new ResyncCopy(settings, directory, peers, source.node());
        beganNs = lifecycle.nowNs();
        progressNs = beganNs;
        counters.totalBytes.set(source.details().diskUsage());
        LOGGER.info(
                "resync begins: from={} reason={} bytes={}",
                source.node(),
                directory.resyncReason().map(NodeResyncReason::name).orElse(isRefreshing ? "OUTDATED" : "EMPTY"),
                source.details().diskUsage() == 0 ? "unknown" : source.details().diskUsage());
        new FileCopier<>(lifecycle, copy, copy.draft(), this::onCopied)
                .start(() -> verify(onVerified), this::onInterrupted);
    }

    /** Counts copied bytes, and throws to abort a copy that is no longer wanted. Called on the copying job's thread. */
    private void onCopied(int length, boolean isSent) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw new InterruptedIOException("node is stopping");
        } else if (isRefreshing && settings.isVoter()) {
            throw new InterruptedIOException("node has become a member with its earlier copy");
        }
        long copied = counters.copiedBytes.addAndGet(length);
        if (lifecycle.nowNs() - progressNs > PROGRESS_INTERVAL_NS) {
            progressNs = lifecycle.nowNs();
            LOGGER.info("resync in progress: copiedBytes={} totalBytes={}", copied, counters.totalBytes.get());
        }
    }

    private void verify(Handler<RaftLogExtent> onVerified) {
        lifecycle.enter(NodeState.VERIFYING);
        lifecycle.start(copy::verify, onVerified, this::onUnusable);
    }

    private void accept(long leastVote) {
        install(() -> copy.install(leastVote, ownLog != null));
    }

    private void install(Step job) {
        lifecycle.enter(NodeState.INSTALLING);
        lifecycle.start(NodeLifecycle.withoutResult(job), _ -> onInstalled(), this::onUnusable);
    }

    private void onInstalled() throws IOException {
        counters.resyncs.incrementAndGet();
        long tookMs = TimeUnit.NANOSECONDS.toMillis(lifecycle.nowNs() - beganNs);
        LOGGER.info("resync complete: from={} logPosition={} tookMs={}", copy.source(), copy.logEnd(), tookMs);
        end(true);
    }

    private void onInterrupted(IOException cause) {
        sources.onInterrupted(copy.source(), copy.remainingAfter(counters.copiedBytes.get()));
        abort(cause, true, 0);
    }

    private void reject(String problem) {
        sources.onRejected(copy.source());
        abort(new IOException(problem), true, 0);
    }

    /**
     * Abandons a copy that could not be verified or installed. Its draft is deleted, because after a failed fsync it
     * may read correctly although the disk lacks some of it.
     */
    private void onUnusable(IOException cause) {
        long delayS = Math.min(MAX_RETRY_DELAY_S, 5L * (sources.onRejected(copy.source()) - 1));
        abort(cause, false, cause instanceof ResyncCopy.DamagedCopyException ? TimeUnit.SECONDS.toNanos(delayS) : 0);
    }

    private void abort(IOException cause, boolean keepsDraft, long delayNs) {
        logObstacle(copy.source(), cause);
        lifecycle.execute(() -> copy.abort(cause, keepsDraft), () -> lifecycle.after(delayNs, () -> end(false)));
    }

    private void logObstacle(int source, IOException cause) {
        if (!isClosed.getAsBoolean() && failureLogger.isDue(source + " " + cause.getMessage())) {
            LOGGER.warn("resync fails, and is tried again: from={} cause={}", source, FileErrors.describe(cause));
        }
    }

    private void end(boolean isFit) throws IOException {
        close();
        onEnd.accept(isFit);
    }

    /** Ends the current attempt, none of whose file jobs may be running. */
    @Override
    public void close() {
        confirmation.ifPresent(LeaderConfirmation::cancel);
        confirmation = Optional.empty();
        CloseHelper.close(copy);
        copy = null;
        counters.copiedBytes.set(0);
        counters.totalBytes.set(0);
    }
}
