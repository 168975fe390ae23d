package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.base.RaftLogSyncTimes;
import io.epona.cluster.clock.ClockOffsetMonitor;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.membership.MemberListGuard;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.raft.RaftStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the other members twice a second, on a thread of its own, and acts on what the Raft log does not carry. */
public final class PeerHealthMonitor implements AutoCloseable {
    static final long INTERVAL_MS = 500;

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerHealthMonitor.class);

    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final Node node;
    private final NanoClock clock;
    private final Supplier<Map<String, Integer>> commonSettings;
    private final Thread thread = ClusterNodeThreads.daemon("epona-cluster-watch", this::run);
    private final NodeDiskSpaceMonitor disk;
    private final ReplicaConsistencyChecker checks;
    private final FormatVersionNegotiator formats;
    private final MemberListGuard memberList;
    private final RaftLogSyncTimes syncTimes;
    private final SlowDiskRule slowDisks = new SlowDiskRule();
    private final PreferredLeaderRule preference;
    private final ClusterWarningLogger warnings = new ClusterWarningLogger();
    private final ClockOffsetMonitor clockOffset = new ClockOffsetMonitor();
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private volatile ClusterNodeHealth health = ClusterNodeHealth.UNKNOWN;
    private volatile String alarm = "";
    private volatile boolean isClosed;

    /** The node that is watched. Any thread. */
    public interface Node {
        /** Empty while it waits for its admission or opens its journal. */
        Optional<ClusterParticipation> membership();

        NodeStatusReport report(NodeStatusReport.Query query) throws IOException;

        Optional<ClusterView> view();

        /** Returns its {@link ClusterView.Member#reloadError}. May block. */
        String checkFiles();
    }

    /** @param commonSettings for each key that must be the same on all nodes, a hash of its value */
    public PeerHealthMonitor(
            NodeSettings settings,
            NodeDiskBudget budget,
            NodeDataDirectories directory,
            PeerStatusPoller peers,
            Node node,
            Supplier<Map<String, Integer>> commonSettings,
            ClusterNodeCounters counters,
            NanoClock clock) {
        syncTimes = counters.syncTimes;
        this.settings = settings;
        this.directory = directory;
        this.peers = peers;
        this.node = node;
        this.clock = clock;
        this.commonSettings = commonSettings;
        disk = new NodeDiskSpaceMonitor(settings, budget, directory, clock);
        checks = new ReplicaConsistencyChecker(settings, peers, clock);
        memberList = new MemberListGuard(settings, directory, peers, clock);
        formats = new FormatVersionNegotiator(settings);
        preference = new PreferredLeaderRule(settings.preferredLeaders(), settings.handoverDelayMs(), slowDisks);
    }

    public void start() {
        thread.start();
    }

    /** Starts the next round at once. */
    public void wake() {
        LockSupport.unpark(thread);
    }

    public ClusterNodeHealth health() {
        return health;
    }

    /** See {@link ClusterView.Member#alarm}. */
    public String alarm() {
        return alarm;
    }

    public NodeDiskSpaceMonitor disk() {
        return disk;
    }

    private void run() {
        while (!isClosed) {
            try {
                round();
                failureLogger.end();
            } catch (IOException | RuntimeException e) {
                if (!isClosed && failureLogger.isDue(e.toString())) {
                    LOGGER.warn("state of this node is not known: cause={}", e.toString());
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS));
        }
    }

    /** Polls the others, and acts. Called by its thread, or by a simulation in its place. */
    public void round() throws IOException {
        health = disk.measure(
                node.membership(),
                syncTimes.medianMicros(),
                preference.advertise(commonSettings.get()),
                node.checkFiles());
        alarm = directory.alarm();
        Membership members = settings.membership().current();
        Optional<ClusterParticipation> current = node.membership();
        LastCommittedJournalBatch lastCommitted =
                current.map(membership -> membership.member().head()).orElse(LastCommittedJournalBatch.START);
        long lastTerm = current.map(membership -> membership
                        .status()
                        .map(RaftStatus::log)
                        .orElseGet(membership::lastLog)
                        .lastTerm())
                .orElse(-1L);
        List<NodeStatusReport> reports = peers.poll(new NodeStatusReport.Query(
                Math.max(lastTerm, lastCommitted.batchId().term()), disk.isSuspended()));
        NodeStatusReport own = node.report(NodeStatusReport.Query.NONE);
        ClusterView view = node.view().orElseThrow();
        if (!members.equals(settings.membership().current()) || !settings.isReplica()) {
            return;
        }
        if (settings.isVoter()) {
            warnings.run(view, own, reports, peers.missing());
        }
        if (current.isEmpty() || !current.equals(node.membership()) || isClosed) {
            return;
        }
        ClusterParticipation membership = current.get();
        if (!membership.checkReleases()) {
            return;
        }
        if (own.role() == Role.LEADER && membership.member().activeEffectsVersion() < EffectsSchemaVersions.SUPPORTED) {
            membership.member().onCommonEffectsVersion(formats.commonVersion(reports));
        }
        List<ClusterNodeHealth> healths =
                reports.stream().map(NodeStatusReport::health).toList();
        if (clockOffset.run(view, clock.nanoTime())
                || slowDisks.run(view, members.isChanging(), clock.nanoTime())
                || preference.run(view, healths, members.isChanging(), clock.nanoTime())) {
            membership.stepDown();
        }
        disk.run(membership, own, reports, view);
        checks.run(membership, lastCommitted, reports, view);
        directory.remember(lastCommitted.clusterId());
        if (!members.isCommitted()) {
            checkConfiguredList(membership, own, reports);
        }
    }

    private void checkConfiguredList(
            ClusterParticipation membership, NodeStatusReport own, List<NodeStatusReport> reports) throws IOException {
        MemberListGuard.recordOnceProven(directory, own, reports);
        if (memberList.learnLaterList(reports)) {
            membership.fail(new IOException(
                    "cluster.members was changed without this node; retire it, or start it with the new list: recorded="
                            + directory.members().orElseThrow().current()));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        wake();
        ClusterNodeThreads.join(thread);
    }
}
