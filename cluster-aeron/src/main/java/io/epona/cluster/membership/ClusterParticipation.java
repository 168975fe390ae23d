package io.epona.cluster.membership;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.ResyncPinnedJournal;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogRoom;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.progress.ReplicationStatus;
import io.epona.cluster.raft.AeronNodeLifecycle;
import io.epona.cluster.raft.RaftHost;
import io.epona.cluster.raft.RaftStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's participation in its cluster: the steps of the {@link NodeLifecycle} from {@link NodeState#ADMITTED} until
 * the node stops or leaves to resync. They start and stop Aeron as the monitors request. The methods are thread-safe,
 * except where stated.
 */
public final class ClusterParticipation {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterParticipation.class);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RESTART_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a node that has stepped down waits for the others to elect one of them. */
    private static final long STEP_DOWN_LIMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final NodeLifecycle lifecycle;
    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final RaftHost raft;
    private final Agreement.Member member;
    private final CommittedEventApplier applier;
    private final ReplicaCorruptionScanner scanner;
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private long startDueNs;

    /** The latest incarnation of Aeron on this node; null before its first start. */
    private volatile AeronNodeLifecycle lastIncarnation;

    /** The running incarnation of Aeron; null while Aeron is stopped. */
    private volatile AeronNodeLifecycle node;

    private volatile RaftLogExtent lastLog = RaftLogExtent.EMPTY;
    private volatile OptionalLong stepDownNs = OptionalLong.empty();
    private volatile boolean isRestartDue;
    private volatile boolean isSuspended;
    private volatile boolean isClosing;
    private volatile Throwable failure;

    /** @param logPosition the Raft log position up to which the recovered journal is durable */
    public ClusterParticipation(
            NodeLifecycle lifecycle,
            NodeSettings settings,
            NodeDataDirectories directory,
            PeerStatusPoller peers,
            RaftHost raft,
            Agreement.Member member,
            long logPosition,
            Runnable onElected) {
        this.lifecycle = lifecycle;
        this.settings = settings;
        this.directory = directory;
        this.peers = peers;
        this.raft = raft;
        this.member = member;
        applier = new CommittedEventApplier(lifecycle, settings, peers, member, logPosition, this::mayLead, onElected);
        scanner = new ReplicaCorruptionScanner(settings, directory, this::status, member.scrubRate(), lifecycle::nowNs);
        lifecycle.after(0, this::begin);
    }

    public Agreement.Member member() {
        return member;
    }

    /** See {@link ClusterView.Disk#failingJobs}. */
    public String failingJobs() {
        return Stream.of(member.failingJobs(), scanner.failures())
                .filter(failures -> !failures.isEmpty())
                .collect(Collectors.joining(", "));
    }

    public ReplicaCorruptionScanner scanner() {
        return scanner;
    }

    /** The Raft log position up to which entries have been applied to the journal. */
    public long logPosition() {
        return applier.logPosition();
    }

    /** The Raft log as it was when Aeron last started or stopped. */
    public RaftLogExtent lastLog() {
        return lastLog;
    }

    public boolean hasHistory() {
        return logPosition() > 0;
    }

    /** The node's Raft status; empty while Aeron is not running. */
    public Optional<RaftStatus> status() {
        AeronNodeLifecycle current = node;
        return current == null || current.hasEnded() ? Optional.empty() : Optional.of(current.status());
    }

    /** The node's view of replication to the other members; empty while Aeron is not running. */
    Optional<ReplicationStatus> replication() {
        return status().map(own -> own.replication(settings.node(), lifecycle.nowNs()));
    }

    /** Whether committed entries wait for the journal, so that the log stands still for a local reason. */
    public boolean isApplying() {
        AeronNodeLifecycle current = node;
        return current != null && !current.events().isEmpty();
    }

    /** Whether the Raft thread has been blocked for this long, also while it is asked to stop. */
    public boolean isStalled(long durationMs) {
        AeronNodeLifecycle current = lastIncarnation;
        return current != null && current.isStalled(durationMs);
    }

    /** The stack trace of the Raft thread, for logging; empty while Aeron is not running. */
    public List<StackTraceElement> raftStack() {
        AeronNodeLifecycle current = node;
        return current == null ? List.of() : current.stack();
    }

    public boolean leads(long term) {
        AeronNodeLifecycle current = node;
        return current != null && current.leaderTerm() == term;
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
        ResyncPinnedJournal journal = member.pinJournal();
        try {
            return raft.pin(current).and(ResyncPinnedFiles.of(journal)).limitedBy(journal.limiter());
        } catch (IOException e) {
            journal.release().getAsBoolean();
            throw e;
        }
    }

    /**
     * A peer has closed the connection over which it polled this node, as the kernel does for a process that ends. If
     * the leader's port is closed too, the election need not wait for the heartbeat timeout. Blocks for a connection.
     */
    public void checkLeader() {
        AeronNodeLifecycle current = node;
        int leader = current == null ? -1 : current.followedMember();
        List<MemberEndpoints> members = settings.members();
        if (leader >= 0 && leader < members.size() && peers.hasExited(members.get(leader))) {
            LOGGER.info("leader has closed its port: leader={}", leader);
            current.onMemberExit(leader);
        }
    }

    public void restart() {
        isRestartDue = true;
        lifecycle.wake();
    }

    public void stepDown() {
        if (status().filter(current -> current.role() == Role.LEADER).isPresent()) {
            // Lets the response to the step-down request leave first.
            stepDownNs = OptionalLong.of(stepDownNs.orElse(lifecycle.nowNs() + PAUSE_NS));
            lifecycle.wake();
        }
    }

    /** Keeps Aeron stopped, as for a full disk, or lets it run again. */
    public void suspend(boolean isToStop) {
        isSuspended = isToStop;
        lifecycle.wake();
    }

    /** Limits the disk space of the Raft log. The limit takes effect within a second. */
    public void limitLog(RaftLogRoom room) {
        applier.limitLog(room);
    }

    /** Whether the journal cannot take the next entry. What is free on the disk is then too little for a segment. */
    public boolean isOutOfSpace() {
        return applier.isOutOfSpace();
    }

    public boolean isSuspended() {
        return isSuspended;
    }

    public void resync(NodeResyncRequiredException cause) {
        directory.requireResync(cause);
        lifecycle.wake();
    }

    /**
     * Ends the node if the last poll has found a member that is too old, and returns false. That member may have been
     * started after this node's admission. Once the floor is active, it only counts as missing: it stops by itself at
     * the activation, and must not take the upgraded cluster down.
     */
    public boolean checkReleases() {
        try {
            if (isBelowFloor()) {
                peers.requireNoOldMember();
            }
            return true;
        } catch (IOException e) {
            fail(e);
            return false;
        }
    }

    private boolean isBelowFloor() {
        return member.activeEffectsVersion() < EffectsSchemaVersions.FLOOR;
    }

    /** A leader that is about to activate the floor polls first, because an old member may just have elected it. */
    private boolean mayLead() {
        if (isBelowFloor()) {
            peers.poll(NodeStatusReport.Query.NONE);
        }
        return checkReleases();
    }

    /** Ends the node for good. */
    public void fail(IOException cause) {
        failure = cause;
        lifecycle.wake();
    }

    private boolean isStopping() {
        return isClosing || failure != null || directory.resyncReason().isPresent();
    }

    public boolean hasEnded() {
        return lifecycle.state() == NodeState.ENDED;
    }

    /** One duty cycle, on the lifecycle's thread. Returns how many nanoseconds the next may wait for a wake-up. */
    public long doWork() {
        try {
            return switch (lifecycle.state()) {
                case RUNNING -> whileRunning();
                case IDLE -> whileIdle();
                default -> lifecycle.doWork();
            };
        } catch (IOException | NodeResyncRequiredException e) {
            onFault(e);
            return 0;
        }
    }

    /** A step or its job has failed. If Aeron is running, the next duty cycle stops it. */
    void onFault(Throwable cause) {
        if (cause instanceof NodeResyncRequiredException unfit) {
            directory.requireResync(unfit);
        } else if (failure == null) {
            failure = cause;
        }
        if (lifecycle.state() != NodeState.RUNNING) {
            lifecycle.enter(NodeState.ENDED);
        }
    }

    /**
     * Tells the member why the lifecycle {@link #hasEnded}. Called once, when nothing reads the node's files any more.
     */
    public void reportEnd() {
        if (failure != null) {
            member.onFailed(failure);
        } else if (!isClosing) {
            member.onLeft();
        }
    }

    private void begin() throws IOException {
        directory.remember(member.head().clusterId());
        idleFor(0);
    }

    private void idleFor(long pauseNs) {
        lifecycle.enter(NodeState.IDLE);
        startDueNs = lifecycle.nowNs() + pauseNs;
        stepDownNs = OptionalLong.empty();
    }

    private long whileIdle() {
        if (isStopping()) {
            lifecycle.enter(NodeState.ENDED);
            return 0;
        }
        applier.checkSpace();
        long waitNs = isSuspended || !settings.isReplica() ? RESTART_PAUSE_NS : startDueNs - lifecycle.nowNs();
        if (waitNs > 0) {
            return waitNs;
        }
        isRestartDue = false;
        lifecycle.enter(NodeState.STARTING);
        lifecycle.start(this::recoverLog, this::launch, this::onStartFailed);
        return 0;
    }

    private RaftLogStartupRepair.Recovered recoverLog() throws IOException {
        LastCommittedJournalBatch lastCommitted = member.head();
        long lastTerm = new RaftLogStartupRepair(settings.directory()).lastTermId();
        long askedTerm = Math.max(lastTerm, lastCommitted.batchId().term());
        requireCommitted(lastCommitted, peers.poll(new NodeStatusReport.Query(askedTerm, false)));
        return new RaftLogStartupRepair(settings.directory()).recover(lastCommitted.batchId(), logPosition());
    }

    private void launch(RaftLogStartupRepair.Recovered log) {
        if (lastIncarnation == null) {
            checkMtu(log);
        }
        lastLog = log.extent();
        applier.onRecovered(log.snapshots());
        lifecycle.start(
                () -> raft.start(log, applier::wake, member::onCommitted), this::onStarted, this::onStartFailed);
    }

    private void checkMtu(RaftLogStartupRepair.Recovered log) {
        if (settings.isLogMovedOffLoopback(log.mtu())) {
            LOGGER.warn(
                    "Raft log was created on loopback, and packet loss on a network can stall it; start a new"
                            + " cluster from one node: mtu={}",
                    log.mtu());
        } else if (log.mtu() != 0 && settings.configuredMtu() != 0 && log.mtu() != settings.mtu()) {
            LOGGER.warn(
                    "Raft log keeps the MTU that it was created with: mtu={} cluster.mtu={}",
                    log.mtu(),
                    settings.mtu());
        }
    }

    private void onStarted(AeronNodeLifecycle incarnation) {
        lastIncarnation = incarnation;
        node = incarnation;
        failureLogger.end();
        lifecycle.enter(NodeState.RUNNING);
    }

    private void onStartFailed(IOException cause) throws IOException {
        if (lastIncarnation == null && directory.usableSpace() >= NodeDiskBudget.FLOOR) {
            throw cause;
        } else if (failureLogger.isDue(String.valueOf(cause.getMessage()))) {
            LOGGER.warn("Aeron cannot start, and is tried again: cause={}", cause.getMessage());
        }
        idleFor(RESTART_PAUSE_NS);
    }

    private long whileRunning() {
        OptionalLong stepDown = stepDownNs;
        long leftNs = stepDown.isPresent() ? stepDown.getAsLong() - lifecycle.nowNs() : Long.MAX_VALUE;
        if (leftNs > 0 && !isStopping() && !isRestartDue && !isSuspended && !lastIncarnation.hasEnded()) {
            return Math.min(leftNs, applier.doWork(lastIncarnation));
        }
        boolean isUnexpected = lastIncarnation.hasEnded() && !lastIncarnation.hasLeft();
        lastLog = lastIncarnation.status().log();
        node = null;
        applier.stopLeading();
        lifecycle.enter(NodeState.STOPPING);
        lifecycle.execute(() -> raft.stop(lastIncarnation), () -> onStopped(isUnexpected));
        return 0;
    }

    private void onStopped(boolean isUnexpected) throws IOException {
        Throwable fault = lastIncarnation.fault();
        if (fault instanceof NodeResyncRequiredException diverged) {
            throw diverged;
        } else if (fault != null) {
            throw new IOException("Raft log cannot be applied: cause=" + fault, fault);
        } else if (isUnexpected) {
            LOGGER.warn("Aeron has terminated, and is started again: directory={}", settings.directory());
        }
        if (stepDownNs.isPresent()) {
            lifecycle.enter(NodeState.STEPPING_DOWN);
            awaitSuccessor(lifecycle.nowNs() + STEP_DOWN_LIMIT_NS);
        } else {
            idleFor(isUnexpected ? RESTART_PAUSE_NS : 0);
        }
    }

    /**
     * Checks that the leader's log has all that the journal holds as committed. It has not if a quorum has forgotten
     * entries, as when a member's virtual machine was rolled back.
     *
     * @param reports the responses to a query for the end of the last term in this node's Raft log. The term of the
     *     journal's last entry would not do, because the leader may report its end too early if an empty term follows
     *     it
     * @throws NodeResyncRequiredException if it has not
     */
    public static void requireCommitted(LastCommittedJournalBatch lastCommitted, List<NodeStatusReport> reports) {
        Optional<NodeStatusReport> leader = PeerStatusPoller.leader(reports);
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

    private void awaitSuccessor(long deadlineNs) {
        if (isStopping() || lifecycle.nowNs() - deadlineNs >= 0) {
            idleFor(0);
            return;
        }
        lifecycle.start(() -> peers.poll(NodeStatusReport.Query.NONE), others -> {
            if (PeerStatusPoller.leader(others).isPresent()) {
                idleFor(0);
            } else {
                lifecycle.after(PAUSE_NS, () -> awaitSuccessor(deadlineNs));
            }
        });
    }

    /** Asks the node to leave the cluster. */
    public void stop() {
        isClosing = true;
        lifecycle.wake();
    }
}
