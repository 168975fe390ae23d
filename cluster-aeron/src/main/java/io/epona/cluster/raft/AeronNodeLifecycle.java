package io.epona.cluster.raft;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogFileSupply;
import io.epona.cluster.log.RaftLogRoom.Pressure;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.net.AeronUdpSocketSelector;
import io.epona.cluster.net.ClusterIdentity;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.progress.ReplicationMonitor;
import io.epona.consensus.CorrectedContext;
import io.epona.shaded.io.aeron.cluster.ClusterControl;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongUnaryOperator;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incarnation of Aeron, from its launch to its end, and the Raft thread on which all of it happens. Public methods
 * are for any thread; the simulation calls the others in place of the Raft thread.
 */
public final class AeronNodeLifecycle implements AutoCloseable {
    public static final long NOT_LEADER = -1;

    private static final Logger LOGGER = LoggerFactory.getLogger(AeronNodeLifecycle.class);

    /** Aeron's timers need a turn now and then: often in an election, and for retransmissions soon after traffic. */
    private static final long ELECTION_TICK_MS = 1;

    private static final long BUSY_TICK_MS = 5;
    private static final long IDLE_TICK_MS = 30;
    private static final long STATUS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long STOP_LIMIT_NS = TimeUnit.SECONDS.toNanos(2);

    private final NodeSettings settings;
    private final ClusterSocketFactory clusterSocketFactory;
    private final AeronErrorLogger errors;
    private final ClusterNodeCounters counters;
    private final BooleanSupplier isProbing;
    private final RaftCommittedEventQueue events;
    private final Runnable onChange;
    private final Consumer<BatchId> onCommitted;
    private final AeronUdpSocketSelector sockets;
    private final AeronAgentLoop loop;
    private final DiskWaitHeartbeats heartbeats;
    private final RaftLogThreads logThreads;
    private final AeronAgentLauncher agents;
    private final PendingRaftProposals proposals;
    private final RaftTaskQueue tasks;
    private final Thread thread = new Thread(this::run, "epona-raft");
    private final Thread heartbeatThread = ClusterNodeThreads.daemon("epona-raft-heartbeat", this::runHeartbeats);
    private final CompletableFuture<Void> launched = new CompletableFuture<>();
    private final int datagramLength;
    private final NanoClock clock;
    private final CorrectedContext module;
    private final RaftLogTruncations truncations;
    private Aeron client;
    private RaftCommitReceiver receiver;
    private boolean wasVoter;
    private boolean awaitsLearnerAddress;
    private long addressRetryNs;
    private ReplicationMonitor replication;
    private long electedNs;
    private RaftLogArchive archive;
    private ElectionState election = ElectionState.INIT;
    private boolean isLogMoving;

    private volatile RaftStatus status;
    private volatile long statusDueNs;
    private volatile long leaderTerm = NOT_LEADER;
    private volatile int followedMember = -1;
    private volatile Throwable fault;
    private volatile boolean isStopping;
    private volatile boolean hasShutDown;
    private volatile boolean hasLeft;

    /**
     * Opens the sockets' selector.
     *
     * @param onChange called on the Raft thread after an event was added, the leadership has changed, or the
     *     incarnation has ended
     * @param onCommitted called on the Raft thread for each batch, before it is added to the {@link #events}
     */
    public AeronNodeLifecycle(
            NodeSettings settings,
            ClusterSocketFactory clusterSocketFactory,
            AeronErrorLogger errors,
            ClusterNodeCounters counters,
            RaftLogStartupRepair.Recovered log,
            Runnable onChange,
            Consumer<BatchId> onCommitted)
            throws IOException {
        this(
                settings,
                clusterSocketFactory,
                errors,
                counters,
                () -> true,
                log,
                onChange,
                onCommitted,
                RaftPlatform.system());
    }

    AeronNodeLifecycle(
            NodeSettings settings,
            ClusterSocketFactory clusterSocketFactory,
            AeronErrorLogger errors,
            ClusterNodeCounters counters,
            BooleanSupplier isProbing,
            RaftLogStartupRepair.Recovered log,
            Runnable onChange,
            Consumer<BatchId> onCommitted,
            RaftPlatform platform)
            throws IOException {
        clock = platform.clock();
        statusDueNs = clock.nanoTime();
        truncations = new RaftLogTruncations(settings.directory(), cause -> fault = cause);
        module = new CorrectedContext(platform.corrections(), log.committed(), truncations);
        module.random(platform.random());
        module.preferLeaders(settings.preferredLeaders());
        this.settings = settings;
        this.clusterSocketFactory = clusterSocketFactory;
        this.errors = errors;
        this.counters = counters;
        this.isProbing = isProbing;
        this.onChange = onChange;
        this.onCommitted = onCommitted;
        events = new RaftCommittedEventQueue(onChange);
        sockets = clusterSocketFactory.openSockets(clock);
        loop = new AeronAgentLoop(sockets, clock);
        heartbeats = new DiskWaitHeartbeats(clock, settings.heartbeatTimeoutMs());
        LongUnaryOperator onSync = spentNs -> {
            long reportedNs = platform.onLogWrite().applyAsLong(spentNs);
            counters.syncTimes.add(reportedNs);
            return reportedNs;
        };
        logThreads = new RaftLogThreads(settings, log, platform, onSync, loop::wake);
        agents = new AeronAgentLauncher(settings, loop, heartbeats, errors, logThreads.writer(), platform.clock());
        proposals = new PendingRaftProposals(loop, clock);
        tasks = new RaftTaskQueue(loop::wake);
        status = RaftStatus.starting(log.extent());
        int mtu = log.mtu() == 0 ? settings.mtu() : log.mtu();
        // On one machine, probe with small datagrams: loopback has no MTU problem to detect, and full-size probes would
        // cost an idle node CPU time.
        datagramLength = clusterSocketFactory.datagramLength(
                settings.isOnOneMachine() ? Math.min(mtu, NodeSettings.MAX_CONTROL_MTU) : mtu);
    }

    /** Blocks until the agents are launched. */
    public void start() throws IOException {
        thread.start();
        heartbeatThread.start();
        try {
            launched.join();
        } catch (CompletionException e) {
            close();
            throw new IOException(
                    "consensus module cannot start: " + e.getCause().getMessage(), e.getCause());
        }
    }

    private void run() {
        try {
            logThreads.start(status.log().lastTerm() < 0);
            launch();
            launched.complete(null);
            while (isRunning()) {
                long idleMs = turn();
                if (idleMs > 0) {
                    loop.await(idleMs);
                }
            }
        } catch (Throwable e) {
            if (!launched.completeExceptionally(e) && !isStopping) {
                errors.onError(e);
            }
        } finally {
            shutDown();
        }
    }

    private void runHeartbeats() {
        while (!isStopping) {
            try {
                heartbeats.tick();
            } catch (RuntimeException e) {
                errors.onError(e);
            }
            LockSupport.parkNanos(DiskWaitHeartbeats.TICK_NS);
        }
    }

    boolean isRunning() {
        return !isStopping && fault == null && !hasLeft && !agents.hasEnded();
    }

    void shutDown() {
        isStopping = true;
        leaderTerm = NOT_LEADER;
        onChange.run();
        CloseHelper.closeAll(errors, proposals::disconnect, agents::close, logThreads, sockets);
        hasShutDown = true;
    }

    /** Its counters are valid while the node {@link #isRunning}. */
    ConsensusModule.Context module() {
        return module;
    }

    AeronAgentLoop loop() {
        return loop;
    }

    DiskWaitHeartbeats heartbeats() {
        return heartbeats;
    }

    RaftLogThreads logThreads() {
        return logThreads;
    }

    void launch() throws IOException {
        wasVoter = settings.isVoter();
        identify();
        MediaDriver.Context driver =
                sockets.install(new MediaDriver.Context()).nameResolver(clusterSocketFactory.dnsCache());
        receiver =
                new RaftCommitReceiver(events, settings.membership(), proposals, onCommitted, cause -> fault = cause);
        agents.launch(driver, receiver, module, status.log().lastTerm() < 0);
        client = agents.connect();
        archive = new RaftLogArchive(settings, agents, client, logThreads.files(), status.log());

        replication = new ReplicationMonitor(client, module, settings, sockets, datagramLength, isProbing);
        IntSupplier consensus = agents.consensusCycle();
        loop.consensus.set(() -> {
            followMembership();
            int work = hasLeft ? 0 : consensus.getAsInt();
            if (!agents.hasEnded()) {
                observeElection();
            }
            return work;
        });
    }

    /** Ends this incarnation if the node has lost its vote, or is no longer a learner. */
    private void followMembership() {
        Membership current = settings.membership().current();
        boolean isRetryDue = awaitsLearnerAddress && clock.nanoTime() - addressRetryNs >= 0;
        if (current.version() == module.membershipVersion() && !isRetryDue) {
            return;
        }
        boolean isLearner = current.isLearner(settings.node(), settings.own());
        if (hasLeft || (isLearner ? wasVoter : !current.isVoter(settings.node(), settings.own()))) {
            hasLeft = true;
            return;
        }
        wasVoter = !isLearner;
        // A lookup would block this thread, so a learner is left out until a poll has resolved its name.
        List<Integer> learners = settings.learners(current).stream()
                .filter(node -> clusterSocketFactory
                        .dnsCache()
                        .isResolved(current.target().address(node).host()))
                .toList();
        awaitsLearnerAddress = learners.size() < settings.learners(current).size();
        addressRetryNs = clock.nanoTime() + STATUS_INTERVAL_NS;
        module.changeMembers(
                current.version(),
                settings.memberList(current).describe(),
                current.target().describe(learners),
                isLearner);
        replication.changeMembers(settings.peers(current));
        clusterSocketFactory.protection().ifPresent(cipher -> cipher.setSuccessor(current.isSuccessor(settings.own())));
    }

    /** One duty cycle. Returns how many milliseconds the next may wait for a datagram or a wake-up. */
    long turn() {
        tasks.runWaiting();
        client.conductorAgentInvoker().invoke();
        boolean isOfferPending = proposals.offer(client, leaderTerm);
        boolean hasMoved = loop.turn(leaderTerm != NOT_LEADER);
        replication.poll();
        if (clock.nanoTime() - statusDueNs >= 0 && !agents.hasEnded()) {
            publishStatus();
            agents.reclaimBuffers();
        }
        if (hasMoved) {
            return 0;
        }
        boolean isUrgent = election != ElectionState.CLOSED || isOfferPending;
        return isUrgent ? ELECTION_TICK_MS : isLogMoving ? BUSY_TICK_MS : IDLE_TICK_MS;
    }

    /** A leader that is cut off learns it here, long before anything comes through the log. */
    private void observeElection() {
        ElectionState next = ElectionState.get(module.electionStateCounter());
        if (next == election) {
            return;
        }
        LOGGER.debug("election: from={} to={}", election, next);
        if (election == ElectionState.CLOSED) {
            counters.elections.incrementAndGet();
        }
        election = next;
        electedNs = clock.nanoTime();
        boolean isLeader = next == ElectionState.CLOSED
                && Cluster.Role.get(module.clusterNodeRoleCounter()) == Cluster.Role.LEADER;
        followedMember = module.followedMember();
        leaderTerm = isLeader ? module.leadershipTermIdCounter().get() : NOT_LEADER;
        publishStatus();
        onChange.run();
    }

    private void identify() {
        ClusterIdentity identity = clusterSocketFactory.identity();
        module.identify(identity.clusterId(), identity.isStamping());
    }

    private void publishStatus() {
        identify();
        // A replay has a port of its own, so Aeron completes a catch-up even if the live log cannot arrive.
        boolean isLearnerDeaf = !wasVoter && !sockets.hasLiveLog();
        Role role = election != ElectionState.CLOSED || isLearnerDeaf
                ? Role.ELECTING
                : leaderTerm == NOT_LEADER ? Role.FOLLOWER : Role.LEADER;
        RaftLogExtent log = archive.extent();
        isLogMoving = log.end() != status.log().end();
        long term = module.leadershipTermIdCounter().get();
        status = new RaftStatus(
                role,
                term,
                module.commitPositionCounter().get(),
                log,
                archive.termBases(),
                electedNs,
                replication.update(term, log.end()),
                sockets.sendErrors());
        statusDueNs = clock.nanoTime() + STATUS_INTERVAL_NS;
    }

    public RaftCommittedEventQueue events() {
        return events;
    }

    /** At most 100 ms old while the Raft thread runs. */
    public RaftStatus status() {
        return status;
    }

    /** Whether the Raft thread is overdue with its status, or with its end, by this much. */
    public boolean isStalled(long durationMs) {
        return !hasShutDown && clock.nanoTime() - statusDueNs > TimeUnit.MILLISECONDS.toNanos(durationMs);
    }

    /** The term that this node leads, or {@link #NOT_LEADER}. */
    public long leaderTerm() {
        return leaderTerm;
    }

    /** The number of the leader that this node follows; negative for a leader, and during an election. */
    public int followedMember() {
        return followedMember;
    }

    /** See {@link CorrectedContext#onMemberExit}. */
    public void onMemberExit(int member) {
        module.onMemberExit(member);
        loop.wake();
    }

    public List<StackTraceElement> stack() {
        return List.of(thread.getStackTrace());
    }

    public boolean hasEnded() {
        return isStopping;
    }

    /** Whether a change of the members has ended this incarnation. */
    public boolean hasLeft() {
        return hasLeft;
    }

    /** A failure of the service or a divergence, which a restart cannot fix; or null. */
    public Throwable fault() {
        return fault;
    }

    public void propose(BatchId batchId, byte[] batch) {
        proposals.add(batchId, batch);
        loop.wake();
    }

    /**
     * Proposes the next version. Does nothing unless this node leads and has applied all earlier terms, which may hold
     * another proposal for that version.
     */
    public void propose(Membership next) {
        tasks.submit(() -> {
            if (leaderTerm != NOT_LEADER
                    && receiver.appliedTerm() == leaderTerm
                    && next.version() == settings.membership().current().version() + 1) {
                proposals.add(next, leaderTerm);
            }
        });
    }

    /** Makes all nodes take a snapshot, if this one is the leader and none is in progress. */
    public void takeSnapshot() {
        tasks.submit(() -> ClusterControl.ToggleState.SNAPSHOT.toggle(module.controlToggleCounter()));
    }

    /** See {@link RaftLogFileSupply#configure}. */
    public void configureSpares(boolean hasDiskRoom, boolean mayRecycle) {
        logThreads.files().configure(hasDiskRoom, mayRecycle);
    }

    /** Purges the log before a snapshot, unless it is pinned. */
    public void purgeBefore(long snapshot, Pressure pressure) {
        tasks.submit(() -> archive.purgeBefore(snapshot, pressure));
    }

    /** Pins the Raft log for another node to copy. Blocks shortly. */
    public ResyncPinnedFiles pin() throws IOException {
        return tasks.call(this::pinNow);
    }

    ResyncPinnedFiles pinNow() throws IOException {
        long before = truncations.count();
        ResyncPinnedFiles pinned = archive.pin();
        return new ResyncPinnedFiles(
                pinned.files(),
                pinned.logEnd(),
                () -> pinned.release().getAsBoolean() && !isStopping && truncations.count() == before);
    }

    /** Blocks until the Raft thread has ended. */
    @Override
    public void close() {
        if (!isStopping) {
            isStopping = true;
            loop.abortAfter(STOP_LIMIT_NS);
            loop.wake();
        }
        ClusterNodeThreads.join(thread);
        LockSupport.unpark(heartbeatThread);
        ClusterNodeThreads.join(heartbeatThread);
    }
}
