package io.epona.cluster;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.MemberChange;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.PeerClocks;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.clock.PeerClockPoller;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.health.FitnessRule;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.membership.BootstrapNetworkCheck;
import io.epona.cluster.membership.BootstrapProgress;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.membership.LifecycleRunner;
import io.epona.cluster.membership.MemberChangeAgent;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.node.ClusterNode;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.raft.AeronErrorLogger;
import io.epona.cluster.raft.AeronNodeLifecycle;
import io.epona.journal.JournalConfig;
import io.epona.journal.timing.DurationHistogram;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raft consensus by Aeron Cluster. Gives a {@link ClusterNode} its threads, its port and the system's clocks.
 */
public final class AeronAgreement implements Agreement {
    /** The JVM flags of a cluster node. It also runs without the last one, but then sends its datagrams singly. */
    public static final List<String> JVM_FLAGS = List.of(
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
            "--enable-native-access=ALL-UNNAMED");

    private static final Logger LOGGER = LoggerFactory.getLogger(AeronAgreement.class);

    private final NodeSettings settings;
    private final NetworkSettings network;
    private final Supplier<Map<String, Integer>> commonSettings;
    private final ClusterSocketFactory sockets;
    private final PeerStatusPoller peers;
    private final EpochClock clock;
    private final PeerClockPoller clocks;
    private final ClusterNodeCounters counters = new ClusterNodeCounters();
    private final LifecycleRunner runner = new LifecycleRunner();
    private final AeronErrorLogger errors =
            new AeronErrorLogger(() -> node().ifPresent(ClusterNode::scrub), System::nanoTime);

    /** Held while the node's files are being checked or replaced. */
    private final Object admitting = new Object();

    // Null before the first admission
    private Closeable lock;
    private volatile PeerRequestServer server;
    private volatile ClusterNode node;

    /** Runs the lifecycle after the last join; null before the first. */
    private Thread thread;

    private volatile Supplier<Optional<List<ClusterMember>>> nextMembers = Optional::empty;
    private volatile Supplier<String> reloadErrors = () -> "";
    private volatile Supplier<Map<Integer, String>> clientPorts = Map::of;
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
        network = settings.network();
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
    public void requireTrustedPeers() {
        network.requireTlsOrTrustedNetwork();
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
            } else if (node == null) {
                open(journal, budget);
            } else {
                closeMembership();
                node.reopen(budget);
            }
            runner.admit(node.coordinator());
        }
    }

    /**
     * Lets the other nodes, which are empty, copy the journal of a single broker while that serves, and closes this
     * instance. Blocks until they have caught up and UDP passes between all machines, or the thread is interrupted.
     * When the broker then restarts as this node, they copy only the rest. Changes nothing in the journal.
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
            BootstrapNetworkCheck check = new BootstrapNetworkCheck(settings, sockets, peers);
            long incarnation = node.bootstrapStatus().incarnation();
            new BootstrapProgress(settings, journal, peers, check, incarnation).await(progress);
        } finally {
            close();
        }
    }

    private void open(Path journal, NodeDiskBudget budget) throws IOException {
        lock = NodeDataDirectories.lock(settings.directory());
        NodeDataDirectories opened = new NodeDataDirectories(settings.node(), settings.directory(), journal);
        opened.open();
        listen(opened, budget);
        node.healthMonitor().start();
    }

    private void listen(NodeDataDirectories opened, NodeDiskBudget budget) throws IOException {
        boolean isExposed = !sockets.awaitBindAddress().isLoopbackAddress();
        node = new ClusterNode(settings, budget, opened, peers, counters, runner, new SystemEnvironment());
        server = PeerRequestServer.open(sockets, node);
        settings.membership().listen(this::onMembership);
        if (!sockets.isTlsRequired() && isExposed) {
            LOGGER.warn(
                    "whoever reaches this node's cluster ports can read and change all messages; {}: member={}",
                    settings.tls() == null ? "set cluster.tls.certificate" : "remove cluster.tls.required=false",
                    settings.own().text());
        }
    }

    private void onMembership() {
        clocks.follow(settings.memberList(), settings.node(), peers::connect);
        node.healthMonitor().wake();
        changes().ifPresent(MemberChangeAgent::wake);
    }

    @Override
    public synchronized void join(Member member, long logPosition) {
        if (!isClosed) {
            ClusterParticipation joined = node.join(member, logPosition);
            thread = new Thread(() -> runner.participate(joined), "epona-agreement");
            thread.start();
            changes().ifPresent(MemberChangeAgent::start);
        }
    }

    private Optional<ClusterNode> node() {
        return Optional.ofNullable(node);
    }

    private Optional<ClusterParticipation> membership() {
        return node().flatMap(ClusterNode::membership);
    }

    private Optional<MemberChangeAgent> changes() {
        return node().flatMap(ClusterNode::changes);
    }

    @Override
    public void propose(BatchId batchId, byte[] batch) {
        if (node != null) {
            node.propose(batchId, batch);
        }
    }

    @Override
    public boolean resync(NodeResyncRequiredException cause) {
        return !isClosed && node != null && node.resync(cause);
    }

    @Override
    public boolean hasStarted() {
        return server != null || sockets.hasWaited();
    }

    @Override
    public boolean leads(long term) {
        return node != null && node.leads(term);
    }

    @Override
    public void stepDown() {
        membership().ifPresent(ClusterParticipation::stepDown);
    }

    @Override
    public boolean changeMembers(long version, String target) {
        MemberList wanted = target.isEmpty() ? null : ClusterSettings.target(target);
        return changes().map(agent -> agent.request(version, wanted)).orElse(false);
    }

    @Override
    public Optional<MemberChange> memberChange() {
        Membership current = settings.membership().current();
        return Optional.of(new MemberChange(
                current.version(),
                current.members().toString(),
                current.target().toString(),
                changes().map(MemberChangeAgent::waitReason).orElse("")));
    }

    /**
     * Sets the source of the members with which this node would start next. A change waits while stale lists could
     * start a second cluster.
     *
     * @param source may block; empty stands for the members of its {@link ClusterSettings}
     */
    public void reportConfiguredMembers(Supplier<Optional<List<ClusterMember>>> source) {
        nextMembers = source;
    }

    @Override
    public DurationHistogram syncTimes() {
        return counters.syncTimes.histogram();
    }

    @Override
    public boolean isStalled(long durationMs) {
        return membership().filter(current -> current.isStalled(durationMs)).isPresent();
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
    public void reportClientPorts(Supplier<Map<Integer, String>> probe) {
        clientPorts = probe;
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
        return node.healthMonitor().disk().shortage();
    }

    @Override
    public long journalRoom() {
        return node.healthMonitor().disk().journalRoom();
    }

    @Override
    public long wantedFreeSpace(int segmentLength) {
        return new NodeDiskBudget(settings.logLength(), segmentLength).logThreshold();
    }

    @Override
    public long journalCapacity() {
        return node.healthMonitor().disk().journalCapacity();
    }

    @Override
    public boolean hasSpareRoom() {
        return node.healthMonitor().disk().hasSpareRoom();
    }

    @Override
    public boolean hasLogRoomForCopies() {
        return node.healthMonitor().disk().hasLogRoomForCopies();
    }

    @Override
    public Optional<ClusterView> view() {
        NodeStatusReport own = node == null ? null : node.report(NodeStatusReport.Query.NONE);
        List<ClusterView.Member> members = peers.members(own);
        long dropped =
                sockets.protection().map(ClusterDatagramCipher::droppedCount).orElse(0L);
        List<NodeStatusReport> reports =
                Stream.concat(peers.latest().stream(), Stream.ofNullable(own)).toList();
        return Optional.of(new ClusterView(
                settings.node(),
                own == null ? 0 : own.clusterId(),
                members,
                counters.read(dropped),
                clocks.offsetsMs(settings.node()),
                FitnessRule.of(reports, settings.members()),
                peers.disks(own),
                reports.stream()
                        .filter(report -> !report.health().sendErrors().isEmpty())
                        .collect(Collectors.toMap(
                                NodeStatusReport::node,
                                report -> report.health().sendErrors(),
                                (first, _) -> first))));
    }

    /** The system's clocks and threads, and the broker's configuration. */
    private final class SystemEnvironment implements ClusterNode.Environment {
        @Override
        public AeronNodeLifecycle start(
                RaftLogStartupRepair.Recovered log, Runnable onChange, Consumer<BatchId> onCommitted)
                throws IOException {
            AeronNodeLifecycle incarnation =
                    new AeronNodeLifecycle(settings, sockets, errors, counters, log, onChange, onCommitted);
            incarnation.start();
            return incarnation;
        }

        @Override
        public Map<String, Integer> commonSettings() {
            return FitnessRule.advertise(commonSettings.get(), clientPorts.get());
        }

        @Override
        public Optional<MemberList> nextMembers() {
            return nextMembers.get().map(ClusterSettings::list);
        }

        @Override
        public String reloadError() {
            return reloadErrors.get();
        }

        @Override
        public long timeMs() {
            return clock.time();
        }

        @Override
        public ClusterView view() {
            return AeronAgreement.this.view().orElseThrow();
        }

        @Override
        public boolean isClosed() {
            return isClosed;
        }
    }

    private void closeMembership() {
        Thread former;
        synchronized (this) {
            former = thread;
        }
        if (former != null) {
            membership().ifPresent(ClusterParticipation::stop);
            ClusterNodeThreads.join(former);
            changes().ifPresent(MemberChangeAgent::close);
        }
    }

    /** Blocks until all threads have ended. */
    @Override
    public void close() {
        isClosed = true;
        sockets.stopWaiting();
        runner.wake();
        closeMembership();
        synchronized (admitting) {
            CloseHelper.closeAll(
                    cause -> LOGGER.warn("node cannot be closed: cause={}", cause.toString()),
                    server,
                    peers,
                    clocks,
                    node == null ? null : node.healthMonitor(),
                    lock);
        }
    }
}
