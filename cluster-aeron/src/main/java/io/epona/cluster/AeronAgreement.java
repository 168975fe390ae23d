package io.epona.cluster;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.MemberChange;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.PeerClocks;
import io.epona.broker.replica.Place;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.clock.PeerClockPoller;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.health.PeerHealthMonitor;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftSnapshotPolicy;
import io.epona.cluster.membership.ClusterJoinCoordinator;
import io.epona.cluster.membership.ClusterMembershipRunner;
import io.epona.cluster.membership.MemberChangeAgent;
import io.epona.cluster.membership.SeedProgress;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeJoinState.Phase;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.peer.SeedStatus;
import io.epona.cluster.peer.StorageReport;
import io.epona.cluster.progress.ReplicationStatus;
import io.epona.cluster.raft.AeronErrorLogger;
import io.epona.cluster.raft.RaftStatus;
import io.epona.journal.JournalConfig;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raft consensus by Aeron Cluster. A {@link ClusterJoinCoordinator} decides when this node may start, a {@link ClusterMembershipRunner} runs Aeron until
 * the node stops or must resync, and a {@link PeerHealthMonitor} compares the node with the others meanwhile.
 */
public final class AeronAgreement implements Agreement {
    /** The JVM flags that a cluster node needs. */
    public static final List<String> JVM_FLAGS = List.of(
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/java.util.zip=ALL-UNNAMED");

    private static final Logger LOGGER = LoggerFactory.getLogger(AeronAgreement.class);

    private final NodeSettings settings;
    private final Supplier<Map<String, Integer>> commonSettings;
    private final ClusterSocketFactory sockets;
    private final PeerStatusPoller peers;
    private final EpochClock clock;
    private final PeerClockPoller clocks;
    private final ClusterNodeCounters counters = new ClusterNodeCounters();
    private final Self self = new Self();
    private final AeronErrorLogger errors = new AeronErrorLogger(self::scrub, System::nanoTime);

    /** Held while the node's files are being checked or replaced. */
    private final Object admitting = new Object();

    // Null before the first admission
    private Closeable lock;
    private PeerRequestServer server;
    private volatile NodeDataDirectories directory;
    private volatile PeerHealthMonitor healthMonitor;
    private volatile ClusterJoinCoordinator coordinator;

    /** Null until the node joins, and during a resync. */
    private volatile ClusterMembershipRunner membership;

    /** Of the last join; null before the first. */
    private volatile MemberChangeAgent changes;

    private volatile Supplier<Optional<List<ClusterMember>>> nextMembers = Optional::empty;
    private volatile Supplier<String> reloadErrors = () -> "";
    private volatile boolean isClosed;

    /** @throws IllegalStateException if this JVM lacks the flags that Aeron needs */
    public AeronAgreement(ClusterSettings settings) {
        this(settings, Map::of);
    }

    /**
     * Creates a node that also compares its settings with those of its peers.
     *
     * @param commonSettings a hash of each setting that must be equal on all nodes, by key; called repeatedly
     * @throws IllegalArgumentException if a certificate file cannot be used
     */
    public AeronAgreement(ClusterSettings settings, Supplier<Map<String, Integer>> commonSettings) {
        this(settings, commonSettings, SystemEpochClock.INSTANCE);
    }

    AeronAgreement(ClusterSettings settings, Supplier<Map<String, Integer>> commonSettings, EpochClock clock) {
        requireJvmFlags();
        this.clock = clock;
        clocks = new PeerClockPoller(clock);
        this.settings = settings.forNode();
        this.commonSettings = commonSettings;
        sockets = new ClusterSocketFactory(this.settings);
        peers = new PeerStatusPoller(this.settings, sockets);
    }

    static void requireJvmFlags() {
        Module base = Object.class.getModule();
        Module aeron = Cluster.class.getModule();
        if (!base.isExported("jdk.internal.misc", aeron) || !base.isOpen("java.util.zip", aeron)) {
            throw new IllegalStateException("a cluster node needs these JVM flags, which the epona launcher sets: "
                    + String.join(" ", JVM_FLAGS));
        }
    }

    @Override
    public void admit(Path journal) throws IOException {
        admit(journal, JournalConfig.builder(journal).build().segmentLength());
    }

    @Override
    public void admit(Path journal, int segmentLength) throws IOException {
        NodeDiskBudget budget = new NodeDiskBudget(settings.logLength(), segmentLength);
        synchronized (admitting) {
            if (isClosed) {
                throw new IOException("node was stopped");
            } else if (directory == null) {
                open(journal, budget);
            } else {
                closeMembership();
                directory.open();
                coordinator = new ClusterJoinCoordinator(settings, budget, directory, peers, counters, () -> isClosed);
            }
            coordinator.run();
        }
    }

    /**
     * Lets the other nodes, which are empty, copy the journal of a single broker while that serves, and closes this instance. Blocks
     * until they have caught up, or the thread is interrupted. When the broker then restarts as this node, they copy only the rest.
     * Changes nothing in the journal.
     *
     * @param progress gets a line for each node that is behind, every few seconds
     * @throws IOException if this is no single broker's journal, or another node has data
     */
    public void seed(Path journal, Consumer<String> progress) throws IOException {
        try {
            NodeDataDirectories files = new NodeDataDirectories(settings.node(), settings.directory(), journal);
            if (files.isMember()) {
                throw new IOException(
                        "this is the directory of a cluster node already: directory=" + settings.directory());
            } else if (ResyncJournalFile.journalId(journal) == ResyncJournalFile.NO_JOURNAL) {
                throw new IOException("no journal here: directory=" + journal);
            }
            synchronized (admitting) {
                listen(
                        files,
                        new NodeDiskBudget(
                                settings.logLength(),
                                JournalConfig.builder(journal).build().segmentLength()));
            }
            new SeedProgress(settings, journal, peers, coordinator.seedStatus().run()).await(progress);
        } finally {
            close();
        }
    }

    private void open(Path journal, NodeDiskBudget budget) throws IOException {
        lock = NodeDataDirectories.lock(settings.directory());
        NodeDataDirectories opened = new NodeDataDirectories(settings.node(), settings.directory(), journal);
        opened.open();
        listen(opened, budget);
        healthMonitor.start();
    }

    private void listen(NodeDataDirectories opened, NodeDiskBudget budget) throws IOException {
        coordinator = new ClusterJoinCoordinator(settings, budget, opened, peers, counters, () -> isClosed);
        healthMonitor = new PeerHealthMonitor(settings, budget, opened, peers, self, commonSettings);
        directory = opened;
        server = PeerRequestServer.open(settings.own(), sockets, self);
        settings.membership().listen(this::onMembership);
        if (!sockets.isTlsRequired() && !settings.isOnOneMachine()) {
            LOGGER.warn(
                    "whoever reaches this node's cluster ports can read and change all messages; {}: member={}",
                    settings.tls() == null ? "set cluster.tls.certificate" : "remove cluster.tls.required=false",
                    settings.own().text());
        }
    }

    private void onMembership() {
        clocks.follow(settings.memberList(), settings.node(), peers::connect);
        healthMonitor.wake();
        Optional.ofNullable(changes).ifPresent(MemberChangeAgent::wake);
    }

    @Override
    public synchronized void join(Member member, long logPosition) {
        if (!isClosed) {
            // A new cluster should activate its effects version before clients arrive.
            membership = new ClusterMembershipRunner(
                    settings, directory, sockets, peers, errors, counters, member, logPosition, healthMonitor::wake);
            changes = new MemberChangeAgent(
                    settings, peers, membership, () -> view().orElseThrow(), self::membershipReport);
            membership.start();
            changes.start();
        }
    }

    @Override
    public void propose(Place place, byte[] batch) {
        ClusterMembershipRunner current = membership;
        if (current != null) {
            healthMonitor.disk().onProposed(batch.length);
            current.propose(place.batchId(), batch);
        }
    }

    @Override
    public boolean resync(NodeResyncRequiredException cause) {
        if (isClosed || directory == null || !directory.isMember()) {
            return false;
        }
        directory.requireResync(cause);
        self.membership().ifPresent(current -> current.resync(cause));
        return true;
    }

    @Override
    public void stepDown() {
        self.membership().ifPresent(ClusterMembershipRunner::stepDown);
    }

    @Override
    public boolean changeMembers(long version, String target) {
        MemberList wanted = target.isEmpty() ? null : ClusterSettings.target(target);
        return changes != null && changes.request(version, wanted);
    }

    @Override
    public Optional<MemberChange> memberChange() {
        Membership current = settings.membership().current();
        return Optional.of(new MemberChange(
                current.version(),
                current.members().toString(),
                current.target().toString(),
                changes == null ? "" : changes.waitReason()));
    }

    /**
     * Sets the source of the members with which this node would start next. A change waits while stale lists could start a second cluster.
     *
     * @param source may block; empty stands for the members of its {@link ClusterSettings}
     */
    public void reportConfiguredMembers(Supplier<Optional<List<ClusterMember>>> source) {
        nextMembers = source;
    }

    @Override
    public boolean isStalled(long durationMs) {
        return self.membership()
                .filter(current -> current.isStalled(durationMs))
                .isPresent();
    }

    /** Reloads changed certificate files, and so may block. Returns why they are not in force, or an empty string. */
    public String reloadError() {
        return sockets.reloadError();
    }

    @Override
    public void reportReloadErrors(Supplier<String> check) {
        reloadErrors = check;
    }

    @Override
    public EpochClock clock() {
        return clock;
    }

    @Override
    public PeerClocks peerClocks() {
        return clocks.clocks();
    }

    @Override
    public String shortage() {
        return healthMonitor.disk().shortage();
    }

    @Override
    public long journalRoom() {
        return healthMonitor.disk().journalRoom();
    }

    @Override
    public long wantedFreeSpace(int segmentLength) {
        return new NodeDiskBudget(settings.logLength(), segmentLength).logThreshold();
    }

    @Override
    public long journalCapacity() {
        return healthMonitor.disk().journalCapacity();
    }

    @Override
    public boolean hasLogRoomForCopies() {
        return healthMonitor.disk().hasLogRoomForCopies();
    }

    @Override
    public Optional<ClusterView> view() {
        NodeStatusReport own = directory == null ? null : self.report(NodeStatusReport.Query.NONE);
        List<ClusterView.Member> members = peers.members(own);
        long dropped =
                sockets.protection().map(ClusterDatagramCipher::droppedCount).orElse(0L);
        return Optional.of(new ClusterView(
                settings.node(),
                own == null ? 0 : own.clusterId(),
                members,
                counters.read(dropped),
                clocks.offsetsMs(settings.node())));
    }

    /** This node, as its peers and the health monitor see it. */
    private final class Self implements PeerRequestServer.Node, PeerHealthMonitor.Node {
        @Override
        public Optional<ClusterMembershipRunner> membership() {
            return Optional.ofNullable(membership);
        }

        @Override
        public NodeStatusReport report(NodeStatusReport.Query query) {
            Optional<ClusterMembershipRunner> joined = membership();
            Optional<RaftStatus> raft = joined.flatMap(ClusterMembershipRunner::status);
            int active = joined.map(current -> current.member().activeEffectsVersion())
                    .orElse(NodeFormatVersions.NOT_OPEN);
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
                    raft.map(status -> status.replication(settings.node(), peers::echoesProbes))
                            .orElse(ReplicationStatus.NONE));
        }

        @Override
        public MemberListReport memberList() {
            return coordinator.memberList(report(NodeStatusReport.Query.NONE));
        }

        @Override
        public MembershipReport membershipReport() {
            // Read first, so that the state of the files is never older than the version.
            Membership current = settings.membership().current();
            NodeStatusReport own = report(NodeStatusReport.Query.NONE);
            Optional<List<ClusterMember>> next = current.isChanging() ? nextMembers.get() : Optional.empty();
            return new MembershipReport(
                    settings.node(),
                    current,
                    own.role(),
                    coordinator.memberList(own).raftState(),
                    EffectsSchemaVersions.SUPPORTED,
                    next.map(ClusterSettings::list).orElse(settings.membership().configured()),
                    storage(own));
        }

        private StorageReport storage(NodeStatusReport own) {
            return new StorageReport(
                    membership().map(joined -> joined.lastLog().end()).orElseGet(coordinator::copyEnd),
                    own.log() == null ? 0 : RaftSnapshotPolicy.catchUpStart(own.log(), settings.logLength()),
                    directory.diskUsage(),
                    healthMonitor.disk().capacity());
        }

        private NodeJoinState stateWithoutAeron(Optional<ClusterMembershipRunner> joined) {
            RaftLogExtent log = joined.map(ClusterMembershipRunner::lastLog).orElseGet(coordinator::log);
            return coordinator
                    .state(joined.filter(ClusterMembershipRunner::hasHistory).isPresent())
                    .at(log == null ? RaftLogExtent.EMPTY : log);
        }

        private Role roleWithoutAeron(Optional<ClusterMembershipRunner> joined) {
            if (coordinator.isResyncing() || directory.resyncReason().isPresent()) {
                return Role.RESYNCING;
            }
            return joined.filter(ClusterMembershipRunner::isSuspended).isPresent() ? Role.DISK_FULL : Role.STARTING;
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
            ClusterMembershipRunner current = membership;
            return current == null ? coordinator.pinOrigin() : current.pin();
        }

        @Override
        public SeedStatus seedStatus() {
            return coordinator.seedStatus();
        }

        @Override
        public Path journal() {
            return directory.journal();
        }

        @Override
        public String checkFiles() {
            return reloadErrors.get();
        }

        @Override
        public long timeMs() {
            return clock.time();
        }

        @Override
        public void scrub() {
            membership().ifPresent(current -> current.scanner().request());
        }

        @Override
        public Optional<ClusterView> view() {
            return AeronAgreement.this.view();
        }
    }

    private void closeMembership() {
        ClusterMembershipRunner former;
        synchronized (this) {
            former = membership;
        }
        if (former != null) {
            former.close();
            changes.close();
            membership = null;
        }
    }

    /** Blocks until all threads have ended. */
    @Override
    public void close() {
        isClosed = true;
        closeMembership();
        synchronized (admitting) {
            CloseHelper.closeAll(
                    cause -> LOGGER.warn("node cannot be closed: cause={}", cause.toString()),
                    server,
                    peers,
                    clocks,
                    healthMonitor,
                    lock);
        }
    }
}
