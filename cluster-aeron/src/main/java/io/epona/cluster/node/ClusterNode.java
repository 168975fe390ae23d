package io.epona.cluster.node;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.health.PeerHealthMonitor;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftSnapshotPolicy;
import io.epona.cluster.membership.ClusterJoinCoordinator;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.membership.MemberChangeAgent;
import io.epona.cluster.membership.NodeLifecycle;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeJoinState.Phase;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.peer.StorageReport;
import io.epona.cluster.progress.ReplicationStatus;
import io.epona.cluster.raft.RaftHost;
import io.epona.cluster.raft.RaftStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A node without its threads and its port: its current {@link NodeLifecycle}, its monitors, and the reports that it
 * gives to its peers. The owner runs the duty cycles. Thread-safe.
 */
public final class ClusterNode implements PeerRequestServer.Node, PeerHealthMonitor.Node {
    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final ClusterNodeCounters counters;
    private final NodeLifecycle.Host host;
    private final Environment environment;
    private final PeerHealthMonitor healthMonitor;
    private volatile NodeLifecycle lifecycle;
    private volatile ClusterJoinCoordinator coordinator;

    /** Null until the node joins, and during a resync. */
    private volatile ClusterParticipation membership;

    /** Of the last join; null before the first. */
    private volatile MemberChangeAgent changes;

    /** The process in which the node runs. Any thread. */
    public interface Environment extends RaftHost {
        /** A hash of each setting that must be equal on all nodes, by key. */
        Map<String, Integer> commonSettings();

        /** The members with which the node would start next; empty for those of its settings. May block. */
        Optional<MemberList> nextMembers();

        /** See {@link ClusterView.Member#reloadError}. May block. */
        String reloadError();

        /** The wall clock. */
        long timeMs();

        ClusterView view();

        boolean isClosed();
    }

    /** Begins the first lifecycle. */
    public ClusterNode(
            NodeSettings settings,
            NodeDiskBudget budget,
            NodeDataDirectories directory,
            PeerStatusPoller peers,
            ClusterNodeCounters counters,
            NodeLifecycle.Host host,
            Environment environment)
            throws IOException {
        this.settings = settings;
        this.directory = directory;
        this.peers = peers;
        this.counters = counters;
        this.host = host;
        this.environment = environment;
        peers.identifyBy(this::clusterId, this::canAllReadStamps);
        beginLifecycle(budget);
        healthMonitor = new PeerHealthMonitor(
                settings, budget, directory, peers, this, environment::commonSettings, counters, host);
    }

    /** The directory records the id up to a round after the journal has it. An empty node learns it from the others. */
    private long clusterId() {
        long recorded = directory.clusterId();
        long known = recorded != 0
                ? recorded
                : membership().map(joined -> joined.member().head().clusterId()).orElse(0L);
        return known != 0 ? known : settings.membership().current().clusterId();
    }

    private boolean canAllReadStamps() {
        return membership()
                .filter(joined -> joined.member().activeEffectsVersion() >= EffectsSchemaVersions.STAMPED_CONSENSUS)
                .isPresent();
    }

    private void beginLifecycle(NodeDiskBudget budget) throws IOException {
        lifecycle = new NodeLifecycle(host);
        coordinator = new ClusterJoinCoordinator(
                lifecycle, settings, budget, directory, peers, counters, environment::isClosed);
    }

    /** Checks the files again, and begins a new lifecycle. Aeron must have stopped. */
    public void reopen(NodeDiskBudget budget) throws IOException {
        membership = null;
        directory.open();
        beginLifecycle(budget);
    }

    /** Continues the lifecycle of an admitted node, whose journal is open now. */
    public ClusterParticipation join(Agreement.Member member, long logPosition) {
        if (!coordinator.isAdmitted()) {
            throw new IllegalStateException("node is not admitted: state=" + lifecycle.state());
        }
        // A new cluster should activate its effects version before clients arrive.
        membership = new ClusterParticipation(
                lifecycle, settings, directory, peers, environment, member, logPosition, healthMonitor::wake);
        changes = new MemberChangeAgent(settings, peers, membership, environment::view, this::membershipReport);
        return membership;
    }

    public void propose(BatchId batchId, byte[] batch) {
        ClusterParticipation current = membership;
        if (current != null) {
            healthMonitor.disk().onProposed(batch.length);
            current.propose(batchId, batch);
        }
    }

    public boolean leads(long term) {
        ClusterParticipation current = membership;
        return current != null && current.leads(term);
    }

    /** Records that the node's files are unfit, and makes it leave. Returns false if it has none. */
    public boolean resync(NodeResyncRequiredException cause) {
        try {
            if (!directory.isMember()) {
                return false;
            }
        } catch (IOException e) {
            // Files that cannot be examined may exist.
            cause.addSuppressed(e);
        }
        directory.requireResync(cause);
        membership().ifPresent(current -> current.resync(cause));
        return true;
    }

    public NodeLifecycle lifecycle() {
        return lifecycle;
    }

    public ClusterJoinCoordinator coordinator() {
        return coordinator;
    }

    public PeerHealthMonitor healthMonitor() {
        return healthMonitor;
    }

    /** Empty before the first join. */
    public Optional<MemberChangeAgent> changes() {
        return Optional.ofNullable(changes);
    }

    @Override
    public Optional<ClusterParticipation> membership() {
        return Optional.ofNullable(membership);
    }

    @Override
    public NodeStatusReport report(NodeStatusReport.Query query) {
        Optional<ClusterParticipation> joined = membership();
        Optional<RaftStatus> raft = joined.flatMap(ClusterParticipation::status);
        int active =
                joined.map(current -> current.member().activeEffectsVersion()).orElse(NodeFormatVersions.NOT_OPEN);
        return new NodeStatusReport(
                raft.map(this::state).orElseGet(() -> stateWithoutAeron(joined)),
                healthMonitor.health(),
                new NodeFormatVersions(EffectsSchemaVersions.SUPPORTED, active),
                raft.map(RaftStatus::role).orElseGet(() -> roleWithoutAeron(joined)),
                directory.clusterId(),
                raft.map(RaftStatus::log).orElseGet(coordinator::log),
                healthMonitor.alarm(),
                new NodeStatusReport.Details(
                        raft.map(status -> status.endOf(query.term())).orElse(Long.MAX_VALUE),
                        query.wantsDiskUsage()
                                ? directory.diskUsage()
                                : healthMonitor.disk().usage()),
                raft.map(status -> status.replication(settings.node(), host.nanoTime()))
                        .orElse(ReplicationStatus.NONE));
    }

    @Override
    public MemberListReport memberList() throws IOException {
        return coordinator.memberList(report(NodeStatusReport.Query.NONE));
    }

    @Override
    public MembershipReport membershipReport() throws IOException {
        // Read first, so that the state of the files is never older than the version.
        Membership current = settings.membership().current();
        NodeStatusReport own = report(NodeStatusReport.Query.NONE);
        Optional<MemberList> next = current.isChanging() ? environment.nextMembers() : Optional.empty();
        return new MembershipReport(
                settings.node(),
                current,
                own.role(),
                coordinator.memberList(own).raftState(),
                EffectsSchemaVersions.SUPPORTED,
                next.orElse(settings.membership().configured()),
                storage(own));
    }

    private StorageReport storage(NodeStatusReport own) {
        return new StorageReport(
                membership().map(joined -> joined.lastLog().end()).orElseGet(coordinator::copyEnd),
                own.log() == null ? 0 : RaftSnapshotPolicy.catchUpStart(own.log(), settings.logLength()),
                directory.diskUsage(),
                healthMonitor.disk().capacity());
    }

    private NodeJoinState stateWithoutAeron(Optional<ClusterParticipation> joined) {
        RaftLogExtent log = joined.map(ClusterParticipation::lastLog).orElseGet(coordinator::log);
        return coordinator
                .state(joined.filter(ClusterParticipation::hasHistory).isPresent())
                .at(log == null ? RaftLogExtent.EMPTY : log);
    }

    private Role roleWithoutAeron(Optional<ClusterParticipation> joined) {
        if (coordinator.isResyncing() || directory.resyncReason().isPresent()) {
            return Role.RESYNCING;
        }
        return joined.filter(ClusterParticipation::isSuspended).isPresent() ? Role.DISK_FULL : Role.STARTING;
    }

    /** A node of a new cluster stays ready for the last one to start until a leader is elected. */
    private NodeJoinState state(RaftStatus raft) {
        Phase phase =
                raft.role() == Role.LEADER ? Phase.LEADS : raft.log().lastTerm() < 0 ? Phase.READY : Phase.FOLLOWS;
        NodeJoinState state = new NodeJoinState(
                settings.node(),
                settings.describe(),
                phase,
                phase == Phase.READY ? coordinator.state(false).journalId() : ResyncJournalFile.NO_JOURNAL,
                raft.term(),
                raft.commitPosition(),
                raft.log().start());
        return raft.role() == Role.ELECTING ? state.at(raft.log()) : state;
    }

    @Override
    public ResyncPinnedFiles pin() throws IOException {
        ClusterParticipation current = membership;
        if (current == null) {
            throw new IOException("node has no files to give");
        }
        return current.pin();
    }

    @Override
    public BootstrapStatus bootstrapStatus() {
        return coordinator.bootstrapStatus();
    }

    @Override
    public Path journal() {
        return directory.journal();
    }

    @Override
    public String checkFiles() {
        return environment.reloadError();
    }

    @Override
    public long timeMs() {
        return environment.timeMs();
    }

    @Override
    public void scrub() {
        membership().ifPresent(current -> current.scanner().request());
    }

    @Override
    public boolean lacksEntryEndingAt(long position) throws IOException {
        Optional<RaftStatus> raft = membership().flatMap(ClusterParticipation::status);
        return raft.filter(status -> status.role() == Role.LEADER).isPresent()
                && new RaftLogStartupRepair(settings.directory())
                        .lacksEntryEndingAt(position, raft.get().log().end());
    }

    @Override
    public void onPollerClosed() {
        membership().ifPresent(ClusterParticipation::checkLeader);
    }

    @Override
    public Optional<ClusterView> view() {
        return Optional.of(environment.view());
    }
}
