package io.epona.cluster.raft;

import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.net.ClusterIdentity;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.simulation.SimulatedHost;
import io.epona.cluster.simulation.TearingDirectory;
import io.epona.consensus.Correction;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.concurrent.AgentTerminationException;

/**
 * One incarnation of a real {@link AeronNodeLifecycle}, whose duty cycles the simulation calls in place of the Raft
 * thread. It also takes the place of the threads that write the Raft log and prepare its files.
 */
final class SimulatedProcess {
    /**
     * A duty cycle that has work takes this long, and longer with each in a row, so that a spinning one costs little.
     */
    private static final long BUSY_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private static final int MAX_BUSY_FACTOR = 100;

    /** As long as the health monitor tolerates a blocked Raft thread. */
    private static final long MAX_BLOCKED_NS = TimeUnit.SECONDS.toNanos(5);

    /** The fsync time that a third of the incarnations report, so that their Raft thread does the writes itself. */
    private static final long QUICK_SYNC_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final SimulatedCluster cluster;
    private final int node;
    private final SimulatedHost host;
    private final SimulatedDiskHealth disk;
    private final long healthySyncNs;
    private AeronNodeLifecycle lifecycle;
    private TearingDirectory logFiles;

    /** When the writer thread began the fsync that is under way. */
    private OptionalLong writeStartNs = OptionalLong.empty();

    private boolean isEntered;
    private long blockedNs;
    private long dueNs;
    private long pausedUntilNs;
    private int busyCount;

    /** The fsyncs for which the Raft thread waits. The files are written already, but Aeron does not go on. */
    private int awaitedSyncs;

    private long waitStartNs;
    private boolean sendsHeartbeats;
    private boolean hasWriteFailed;

    SimulatedProcess(SimulatedCluster cluster, int node, InetAddress address, SimulatedDiskHealth disk) {
        this.disk = disk;
        this.cluster = cluster;
        this.node = node;
        host = new SimulatedHost(node, address, cluster.network(), this::block);
        boolean isQuick = (node + TimeUnit.NANOSECONDS.toMillis(cluster.nowNs())) % 3 == 0;
        healthySyncNs = isQuick ? QUICK_SYNC_NS : SimulatedDiskHealth.HEALTHY_SYNC_NS;
    }

    void start(
            NodeSettings settings,
            ClusterIdentity identity,
            Set<Correction> corrections,
            ClusterNodeCounters counters,
            RaftLogStartupRepair.Recovered log,
            Runnable onChange,
            Runnable onUnreadableLog)
            throws Exception {
        logFiles = new TearingDirectory(RaftLogStartupRepair.archive(settings.directory()), this::beforeFsync);
        ClusterSocketFactory sockets = new ClusterSocketFactory(settings);
        for (MemberEndpoints member : settings.members()) {
            SimulatedAddresses.lookUp(member, settings, sockets);
        }
        sockets.identity()
                .follow(() -> isStranger() ? SimulatedStranger.CLUSTER_ID : identity.clusterId(), identity::isStamping);
        enter(() -> {
            lifecycle = new AeronNodeLifecycle(
                    settings,
                    sockets,
                    new AeronErrorLogger(
                            onUnreadableLog, cluster::nowNs, cause -> cluster.trace(node, "error " + cause)),
                    counters,
                    () -> cluster.isMonitored()
                            || settings.membership().current().isChanging(),
                    log,
                    onChange,
                    _ -> {},
                    cluster.platform(corrections, _ -> onLogWrite(), logFiles));
            lifecycle.launch();
            IntSupplier consensus = lifecycle.loop().consensus.get();
            lifecycle.loop().consensus.set(() -> awaitedSyncs > 0 || hasWriteFailed ? 0 : consensus.getAsInt());
            // As systemd does at a logout. No election may need these files.
            NodeDataDirectories.delete(Path.of(settings.own().aeronDirectory()));
        });
    }

    private boolean isStranger() {
        return cluster.network().isStranger(node);
    }

    private void beforeFsync() throws IOException {
        if (disk.isFailing()) {
            hasWriteFailed = true;
            cluster.cover("failed write");
            throw new IOException("Input/output error");
        }
    }

    private long onLogWrite() {
        long startNs = writeStartNs.orElse(cluster.nowNs());
        writeStartNs = OptionalLong.empty();
        if (isEntered) {
            sync(1, true);
            waitStartNs = startNs;
        }
        return Math.max(healthySyncNs, disk.doneNs(startNs, 1) - startNs);
    }

    /** When the writer thread's fsync returns. */
    private long writeDoneNs() {
        return writeStartNs.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(writeStartNs.getAsLong() + healthySyncNs, disk.doneNs(writeStartNs.getAsLong(), 1));
    }

    private void runLogThreads() {
        RaftLogThreads threads = lifecycle.logThreads();
        if (cluster.nowNs() >= writeDoneNs()) {
            threads.writer().awaitWrite();
            writeStartNs = OptionalLong.empty();
        }
        if (awaitedSyncs == 0 && threads.writer().beginWrite()) {
            writeStartNs = OptionalLong.of(cluster.nowNs());
        }
        long waitNs = 0;
        while (waitNs == 0) {
            waitNs = threads.files().step();
        }
    }

    TearingDirectory logFiles() {
        return logFiles;
    }

    /** Makes the Raft thread wait for fsyncs, or fail, at the end of its duty cycle. */
    void sync(int count, boolean isWithHeartbeats) {
        if (count > 0 && disk.isFailing()) {
            hasWriteFailed = true;
            cluster.cover("failed write");
            module().errorHandler().onError(new UncheckedIOException(new IOException("Input/output error")));
        } else if (count > 0 && disk.doneNs(cluster.nowNs(), count) > cluster.nowNs()) {
            awaitedSyncs += count;
            waitStartNs = cluster.nowNs();
            sendsHeartbeats = isWithHeartbeats;
            cluster.cover("delayed write");
        }
    }

    boolean hasWriteFailed() {
        return hasWriteFailed;
    }

    private void enter(SimulatedHost.Task task) throws Exception {
        isEntered = true;
        blockedNs = 0;
        try {
            host.run(task);
        } finally {
            isEntered = false;
        }
    }

    /** Aeron waits for another of its agents; the other nodes run meanwhile. */
    private void block(long timeoutMs) {
        long startNs = cluster.nowNs();
        cluster.runWhileBlocked(startNs + TimeUnit.MILLISECONDS.toNanos(timeoutMs), host::hasArrival);
        // Time that another node has spent blocked on top of this one is not this one's.
        blockedNs += Math.min(cluster.nowNs() - startNs, TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        if (blockedNs > MAX_BLOCKED_NS) {
            if (!host.isDead()) {
                cluster.fail(new AssertionError("Raft thread is blocked: node=" + node));
            }
            throw new AgentTerminationException("blocked");
        }
    }

    /** When it wants its next duty cycle. */
    long dueNs() {
        if (isEntered || !isRunning()) {
            return Long.MAX_VALUE;
        }
        long wantedNs = host.hasArrival() && busyCount == 0 ? 0 : Math.min(dueNs, writeDoneNs());
        return Math.max(
                pausedUntilNs, awaitedSyncs > 0 ? Math.min(dueNs, disk.doneNs(waitStartNs, awaitedSyncs)) : wantedNs);
    }

    void turn() throws Exception {
        if (awaitedSyncs > 0 && cluster.nowNs() < disk.doneNs(waitStartNs, awaitedSyncs)) {
            enter(lifecycle.heartbeats()::tick);
            dueNs = cluster.nowNs() + DiskWaitHeartbeats.TICK_NS;
            return;
        }
        awaitedSyncs = 0;
        lifecycle.heartbeats().endWait();
        host.run(() -> lifecycle.loop().await(0));
        host.clearArrival();
        runLogThreads();
        enter(() -> {
            long idleMs = lifecycle.turn();
            busyCount = idleMs > 0 ? 0 : Math.min(MAX_BUSY_FACTOR, busyCount + 1);
            dueNs = cluster.nowNs() + TimeUnit.MILLISECONDS.toNanos(idleMs) + busyCount * BUSY_NS;
        });
        runLogThreads();
        if (awaitedSyncs > 0 && sendsHeartbeats) {
            lifecycle.heartbeats().beginWait();
        }
    }

    ResyncPinnedFiles pin() throws IOException {
        if (isPaused() || !isRunning() || awaitedSyncs > 0) {
            throw new IOException("Raft thread does not respond");
        }
        List<ResyncPinnedFiles> pinned = new ArrayList<>();
        try {
            enter(() -> pinned.add(lifecycle.pinNow()));
        } catch (Exception e) {
            throw new IOException("Raft log cannot be pinned: cause=" + e, e);
        }
        return pinned.getFirst();
    }

    void pauseUntil(long timeNs) {
        pausedUntilNs = timeNs;
    }

    boolean isPaused() {
        return pausedUntilNs > cluster.nowNs();
    }

    boolean isRunning() {
        return !host.isDead() && lifecycle != null && lifecycle.isRunning();
    }

    boolean isKilled() {
        return host.isDead();
    }

    void kill() {
        host.kill();
    }

    /** Unless it was killed, the other nodes see a graceful shutdown. */
    void shutDown() throws Exception {
        if (lifecycle != null && !lifecycle.hasEnded()) {
            enter(lifecycle::shutDown);
        }
    }

    AeronNodeLifecycle lifecycle() {
        return lifecycle;
    }

    ConsensusModule.Context module() {
        return lifecycle.module();
    }

    ElectionState election() {
        return ElectionState.get(module().electionStateCounter());
    }

    /** True from the moment that it has won a ballot. */
    boolean isElected() {
        return Cluster.Role.get(module().clusterNodeRoleCounter()) == Cluster.Role.LEADER;
    }
}
