package io.epona.cluster.membership;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.Place;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogRoom;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftSnapshotPolicy;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.raft.AeronErrorLogger;
import io.epona.cluster.raft.AeronNodeLifecycle;
import io.epona.cluster.raft.RaftCommittedEventQueue;
import io.epona.cluster.raft.RaftStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's participation in its cluster, from its join until it stops or leaves to resync. One thread applies committed
 * events to the {@link Agreement.Member}, which may block it, and restarts Aeron when needed. The methods are
 * thread-safe.
 */
public final class ClusterMembershipRunner implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterMembershipRunner.class);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long DISK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int JOINED_LENGTH = 2 << 20;
    private static final long APPLY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RESTART_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long a node that has stepped down waits for the others to elect one of them. */
    private static final long STEP_DOWN_LIMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final ClusterSocketFactory sockets;
    private final PeerStatusPoller peers;
    private final AeronErrorLogger errors;
    private final ClusterNodeCounters counters;
    private final Agreement.Member member;
    private final Runnable onElected;
    private final ReplicaCorruptionScanner scanner;
    private final Thread thread = new Thread(this::run, "epona-agreement");
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private final byte[] joined = new byte[JOINED_LENGTH];
    private RaftSnapshotPolicy snapshotPolicy;
    private long leadingTerm = AeronNodeLifecycle.NOT_LEADER;
    private long syncedLogPosition;
    private long trimDueNs = System.nanoTime();
    private boolean hasStarted;
    private boolean hasApplied;

    /** From the beginning of a growth until the last member is healthy. The polls miss a node until it has been added. */
    private boolean awaitsNewMember;

    /** Null while Aeron is not running. */
    private volatile AeronNodeLifecycle node;

    private volatile RaftLogExtent lastLog = RaftLogExtent.EMPTY;
    private volatile RaftLogRoom logRoom = RaftLogRoom.UNLIMITED;
    private volatile long logPosition;

    /** The size of the batch for which the journal has no space; 0 if there is none. */
    private volatile int unfitLength;

    private volatile boolean isRestartDue;
    private volatile boolean isStepDownDue;
    private volatile boolean isSuspended;
    private volatile boolean isClosing;
    private volatile boolean isParked;
    private volatile IOException failure;

    /** @param logPosition how far the journal reaches, which its recovery has synced */
    public ClusterMembershipRunner(
            NodeSettings settings,
            NodeDataDirectories directory,
            ClusterSocketFactory sockets,
            PeerStatusPoller peers,
            AeronErrorLogger errors,
            ClusterNodeCounters counters,
            Agreement.Member member,
            long logPosition,
            Runnable onElected) {
        this.settings = settings;
        this.directory = directory;
        this.sockets = sockets;
        this.peers = peers;
        this.errors = errors;
        this.counters = counters;
        this.member = member;
        this.logPosition = logPosition;
        this.onElected = onElected;
        syncedLogPosition = logPosition;
        scanner = new ReplicaCorruptionScanner(settings, directory, this::status, member.scrubRate());
    }

    public void start() {
        thread.start();
    }

    public Agreement.Member member() {
        return member;
    }

    public ReplicaCorruptionScanner scanner() {
        return scanner;
    }

    /** How far the journal reaches in the Raft log. */
    public long logPosition() {
        return logPosition;
    }

    /** The Raft log as it was when Aeron last started or stopped. */
    public RaftLogExtent lastLog() {
        return lastLog;
    }

    public boolean hasHistory() {
        return logPosition > 0;
    }

    /** Empty while Aeron is not running. */
    public Optional<RaftStatus> status() {
        AeronNodeLifecycle current = node;
        return current == null || current.hasEnded() ? Optional.empty() : Optional.of(current.status());
    }

    /** Whether committed batches wait for the journal, so that the log stands still for a local reason. */
    public boolean isApplying() {
        AeronNodeLifecycle current = node;
        return current != null && !current.events().isEmpty();
    }

    public boolean isStalled(long durationMs) {
        AeronNodeLifecycle current = node;
        return current != null && current.isStalled(durationMs);
    }

    /** Where the Raft thread is, for the log. */
    public List<StackTraceElement> raftStack() {
        AeronNodeLifecycle current = node;
        return current == null ? List.of() : current.stack();
    }

    public void propose(BatchId batchId, byte[] batch) {
        AeronNodeLifecycle current = node;
        if (current != null) {
            current.propose(batchId, batch);
        }
    }

    void propose(Membership next) {
        AeronNodeLifecycle current = node;
        if (current != null) {
            current.propose(next);
        }
    }

    /**
     * Pins the node's files for a resync. The journal is pinned first, so that the pinned Raft log reaches at least as
     * far.
     */
    public ResyncPinnedFiles pin() throws IOException {
        AeronNodeLifecycle current = node;
        if (current == null) {
            throw new IOException("node does not take part in the cluster");
        }
        ResyncPinnedFiles journal = ResyncPinnedFiles.of(member.pinJournal());
        try {
            return current.pin().and(journal);
        } catch (IOException e) {
            journal.release().getAsBoolean();
            throw e;
        }
    }

    public void restart() {
        isRestartDue = true;
        LockSupport.unpark(thread);
    }

    public void stepDown() {
        if (status().filter(current -> current.role() == Role.LEADER).isPresent()) {
            // Lets the response to the step-down request leave first.
            CompletableFuture.delayedExecutor(PAUSE_NS, TimeUnit.NANOSECONDS).execute(() -> {
                isStepDownDue = true;
                restart();
            });
        }
    }

    /** Keeps Aeron stopped, as for a full disk, or lets it run again. */
    public void suspend(boolean isToStop) {
        isSuspended = isToStop;
        LockSupport.unpark(thread);
    }

    /** Takes effect within a second. */
    public void limitLog(RaftLogRoom room) {
        logRoom = room;
    }

    /** Whether the journal cannot take the next batch. What is free on the disk is then too little for a segment. */
    public boolean isOutOfSpace() {
        return unfitLength > 0;
    }

    public boolean isSuspended() {
        return isSuspended;
    }

    public void resync(NodeResyncRequiredException cause) {
        directory.requireResync(cause);
        LockSupport.unpark(thread);
    }

    /** Ends the node for good. */
    public void fail(IOException cause) {
        failure = cause;
        LockSupport.unpark(thread);
    }

    private boolean isStopping() {
        return isClosing || failure != null || directory.resyncReason().isPresent();
    }

    private void run() {
        Throwable fault = null;
        try {
            directory.remember(member.head().clusterId());
            scanner.start();
            while (!isStopping()) {
                runAeron();
            }
            fault = failure;
        } catch (NodeResyncRequiredException e) {
            directory.requireResync(e);
        } catch (Throwable e) {
            fault = e;
        }
        scanner.close();
        if (fault != null) {
            member.onFailed(fault);
        } else if (!isClosing) {
            member.onLeft();
        }
    }

    private void runAeron() throws IOException {
        isRestartDue = false;
        unfitLength = member.hasRoomFor(unfitLength) ? 0 : unfitLength;
        if (isSuspended || !settings.isReplica() || !startAeron()) {
            LockSupport.parkNanos(RESTART_PAUSE_NS);
            return;
        }
        AeronNodeLifecycle current = node;
        try {
            while (!isStopping() && !isRestartDue && !isSuspended && !current.hasEnded()) {
                step(current);
            }
        } finally {
            boolean isUnexpected = current.hasEnded() && !current.hasLeft();
            lastLog = current.status().log();
            node = null;
            stopLeading();
            current.close();
            if (isUnexpected && current.fault() == null) {
                LOGGER.warn("Aeron has terminated, and is started again: directory={}", settings.directory());
                LockSupport.parkNanos(RESTART_PAUSE_NS);
            }
        }
        if (current.fault() instanceof NodeResyncRequiredException diverged) {
            throw diverged;
        } else if (current.fault() != null) {
            throw new IOException("Raft log cannot be applied: cause=" + current.fault(), current.fault());
        }
        awaitSuccessor();
    }

    private boolean startAeron() throws IOException {
        LastCommittedJournalBatch lastCommitted = member.head();
        try {
            long lastTerm = new RaftLogStartupRepair(settings.directory()).lastTermId();
            requireCommitted(
                    lastCommitted,
                    peers.poll(new NodeStatusReport.Query(
                            Math.max(lastTerm, lastCommitted.batchId().term()), false)));
            RaftLogStartupRepair.Recovered log =
                    new RaftLogStartupRepair(settings.directory()).recover(lastCommitted.batchId(), logPosition);
            if (!hasStarted && settings.isLogMovedOffLoopback(log.mtu())) {
                LOGGER.warn(
                        "Raft log was created on loopback, and packet loss on a network can stall it; start a new"
                                + " cluster from one node: mtu={}",
                        log.mtu());
            } else if (!hasStarted && log.mtu() != 0 && settings.configuredMtu() != 0 && log.mtu() != settings.mtu()) {
                LOGGER.warn(
                        "Raft log keeps the MTU that it was created with: mtu={} cluster.mtu={}",
                        log.mtu(),
                        settings.mtu());
            }
            lastLog = log.extent();
            snapshotPolicy =
                    new RaftSnapshotPolicy(settings.logLength(), NodeSettings.LOG_FILE_LENGTH, log.snapshots());
            AeronNodeLifecycle next = new AeronNodeLifecycle(
                    settings,
                    sockets,
                    errors,
                    counters,
                    peers::echoesProbes,
                    log,
                    this::wake,
                    batchId -> member.onCommitted(Place.of(batchId)));
            next.start();
            node = next;
            hasStarted = true;
            failureLogger.end();
            return true;
        } catch (IOException e) {
            if (!hasStarted && directory.usableSpace() >= NodeDiskBudget.FLOOR) {
                throw e;
            } else if (failureLogger.isDue(String.valueOf(e.getMessage()))) {
                LOGGER.warn("Aeron cannot start, and is tried again: cause={}", e.getMessage());
            }
            return false;
        }
    }

    /**
     * Checks that the leader's log has all that the journal holds as committed. It has not if a quorum has forgotten entries, as
     * when a member's virtual machine was rolled back.
     *
     * @param reports in response to a query for the last term of this node's log. The leader's list of terms may end
     *     that of the head too early, where an empty term follows it
     * @throws NodeResyncRequiredException if it has not
     */
    public static void requireCommitted(LastCommittedJournalBatch lastCommitted, List<NodeStatusReport> reports) {
        Optional<NodeStatusReport> leader = PeerStatusPoller.leader(reports)
                .filter(found -> found.clusterId() == lastCommitted.clusterId()
                        || found.clusterId() == 0
                        || lastCommitted.clusterId() == 0);
        if (leader.isPresent() && leader.get().details().termEnd() < lastCommitted.logPosition()) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "journal has committed batches that the leader lacks: lastBatch=" + lastCommitted.batchId()
                            + " logPosition="
                            + lastCommitted.logPosition() + " leader="
                            + leader.get().node() + " termEndsThereAt="
                            + leader.get().details().termEnd());
        }
    }

    private void awaitSuccessor() {
        long startNs = System.nanoTime();
        while (isStepDownDue
                && !isStopping()
                && System.nanoTime() - startNs < STEP_DOWN_LIMIT_NS
                && PeerStatusPoller.leader(peers.poll(NodeStatusReport.Query.NONE))
                        .isEmpty()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
        isStepDownDue = false;
    }

    private void wake() {
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    private void step(AeronNodeLifecycle current) {
        if (leadingTerm != current.leaderTerm()) {
            stopLeading();
        }
        if (System.nanoTime() - trimDueNs >= 0) {
            trimLog(current);
        }
        int nextLength = current.events().nextLength();
        unfitLength = nextLength == 0 || member.hasRoomFor(nextLength) ? 0 : nextLength;
        if (unfitLength > 0 || nextLength > 0 && member.isSaturated()) {
            LockSupport.parkNanos(DISK_PAUSE_NS);
            return;
        }
        RaftCommittedEventQueue.Event event = current.events().poll();
        if (event instanceof RaftCommittedEventQueue.Batch batch) {
            apply(current, batch);
            hasApplied = true;
        } else if (event instanceof RaftCommittedEventQueue.Term term) {
            begin(current, term);
        } else if (event instanceof RaftCommittedEventQueue.Snapshot snapshot) {
            onSnapshot(current, snapshot.logPosition());
        } else {
            awaitEvents(current);
        }
    }

    /**
     * No client waits for a batch to be applied. So while batches keep coming they are applied in bursts, which saves waking this
     * thread and the journal's writer for each.
     */
    private void awaitEvents(AeronNodeLifecycle current) {
        current.events().setDeferring(hasApplied);
        // The Raft thread reads these flags after each change, so one of both threads sees the other.
        isParked = true;
        boolean isDeposed = leadingTerm != AeronNodeLifecycle.NOT_LEADER && leadingTerm != current.leaderTerm();
        if (current.events().isEmpty() && !isDeposed && !current.hasEnded()) {
            LockSupport.parkNanos(hasApplied ? APPLY_INTERVAL_NS : RESTART_PAUSE_NS);
        }
        isParked = false;
        hasApplied = false;
    }

    private void begin(AeronNodeLifecycle current, RaftCommittedEventQueue.Term term) {
        boolean isLeader = term.number() == current.leaderTerm();
        member.onTerm(term.number(), isLeader);
        leadingTerm = isLeader ? term.number() : AeronNodeLifecycle.NOT_LEADER;
        if (isLeader) {
            onElected.run();
        }
    }

    private void apply(AeronNodeLifecycle current, RaftCommittedEventQueue.Batch batch) {
        member.onBatch(
                Place.of(batch.batchId()), batch.fragments().join(joined), 0, batch.length(), batch.logPosition());
        // After a restart of Aeron the log is replayed from a snapshot.
        logPosition = Math.max(logPosition, batch.logPosition());
        snapshotIfDue(current);
    }

    private void snapshotIfDue(AeronNodeLifecycle current) {
        if (leadingTerm != AeronNodeLifecycle.NOT_LEADER && snapshotPolicy.takeDue(logPosition)) {
            current.takeSnapshot();
        }
    }

    private void onSnapshot(AeronNodeLifecycle current, long snapshot) {
        // Read the synced position before calling onSnapshot, which starts another fsync that takes a while.
        syncedLogPosition = Math.max(syncedLogPosition, member.syncedLogPosition());
        member.onSnapshot(snapshot);
        snapshotPolicy.onSnapshot(snapshot);
        logPosition = Math.max(logPosition, snapshot);
        trimLog(current);
    }

    /** Also runs without batches: a cluster that rejects sends has none, and its log may be what fills the disk. */
    private void trimLog(AeronNodeLifecycle current) {
        trimDueNs = System.nanoTime() + PAUSE_NS;
        RaftLogRoom room = logRoom;
        snapshotPolicy.limit(room);
        snapshotIfDue(current);
        syncedLogPosition = Math.max(syncedLogPosition, member.syncedLogPosition());
        long wanted = snapshotPolicy.wantedForSpace(logPosition);
        if (wanted > syncedLogPosition) {
            member.requestSync(wanted);
        }

        long unneeded = snapshotPolicy.unneededBefore(logPosition, syncedLogPosition, isNodeCatchingUp());
        if (unneeded >= 0) {
            current.purgeBefore(unneeded, room.pressure());
        }
    }

    private boolean isNodeCatchingUp() {
        Membership membership = settings.membership().current();
        List<NodeStatusReport> others = peers.latest();
        int last = membership.members().size() - 1;
        boolean isLastHealthy = settings.node() == last
                || others.stream()
                        .anyMatch(peer -> peer.node() == last && peer.role().isHealthy());
        awaitsNewMember = membership.isGrowing() || !membership.learners().isEmpty() || awaitsNewMember && !isLastHealthy;
        return awaitsNewMember
                || others.stream()
                        .anyMatch(peer ->
                                peer.role() != Role.DISK_FULL && !peer.role().isHealthy());
    }

    private void stopLeading() {
        if (leadingTerm != AeronNodeLifecycle.NOT_LEADER) {
            LOGGER.info("node is no longer the leader: term={}", leadingTerm);
            leadingTerm = AeronNodeLifecycle.NOT_LEADER;
            member.onDeposed();
        }
    }

    /** Blocks until its threads have ended. */
    @Override
    public void close() {
        isClosing = true;
        LockSupport.unpark(thread);
        ClusterNodeThreads.join(thread);
    }
}
