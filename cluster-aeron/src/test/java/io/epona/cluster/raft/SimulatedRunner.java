package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.membership.NodeLifecycle;
import io.epona.cluster.membership.NodeState;
import io.epona.cluster.net.ClusterIdentity;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.node.ClusterNode;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.consensus.Correction;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One process of a real {@link ClusterNode}. The simulation calls its duty cycles and runs its jobs, in place of its
 * threads.
 */
final class SimulatedRunner implements NodeLifecycle.Host, ClusterNode.Environment {
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(500);

    final NodeSettings settings;
    final NodeDataDirectories directory;
    final ClusterNode node;
    private final SimulatedCluster cluster;
    private final SimulatedNode machine;
    private final NodeDiskBudget budget;
    private final ClusterSocketFactory sockets;
    private final PeerStatusPoller peers;
    private final ClusterNodeCounters counters = new ClusterNodeCounters();
    private final List<Job> jobs = new ArrayList<>();
    private long stepDueNs;
    private long roundDueNs;
    private boolean isDead;
    private boolean hasLaunched;
    /** Whether the node has opened its journal anew, as after a resync, and has not started Aeron since. */
    private boolean isReopened;
    /** The disk error of such a start, or null. */
    private IOException firstStartFailure;

    /** Null while the journal is closed. */
    private BatchProposer broker;

    /** Null while Aeron is not launched. */
    private SimulatedProcess aeron;

    private record Job(long dueNs, Runnable work) {}

    SimulatedRunner(
            SimulatedCluster cluster, SimulatedNode machine, NodeDataDirectories directory, NodeSettings settings)
            throws IOException {
        this.cluster = cluster;
        this.machine = machine;
        this.directory = directory;
        this.settings = settings;
        budget = new NodeDiskBudget(settings.logLength(), SimulatedJournal.SEGMENT_LENGTH);
        sockets = new ClusterSocketFactory(settings);
        peers = new PeerStatusPoller(settings, sockets, this::connect, Runnable::run, this);
        directory.open();
        node = new ClusterNode(settings, budget, directory, peers, counters, this, this);
        node.lifecycle().listen(machine::onEntered);
    }

    private Socket connect(MemberEndpoints address) throws IOException {
        SimulatedNode other = cluster.nodeAt(address);
        SimulatedNetwork network = cluster.network();
        InetAddress host = SimulatedAddresses.lookUp(address, settings, sockets);
        if (!host.equals(cluster.addresses().of(other.id))) {
            if (!cluster.addresses().hasStranger(host)) {
                throw new SocketTimeoutException("Connect timed out");
            }
            cluster.cover("stranger at a former address");
            return new SimulatedConnection(cluster.connections(), () -> !isDead, sockets, new SimulatedStranger());
        } else if (network.isStranger(other.id) && !network.isStranger(machine.id)) {
            return new SimulatedConnection(
                    cluster.connections(), () -> network.isStranger(other.id), sockets, new SimulatedStranger());
        }
        SimulatedRunner server = other.runner().orElseThrow(() -> new ConnectException("Connection refused"));
        return new SimulatedConnection(
                cluster.connections(),
                () -> !isDead && !server.isDead && network.isConnected(machine.id, other.id),
                server.sockets,
                cluster.releases().asSeenBy(machine.id, other.id, server.node));
    }

    BatchProposer broker() {
        return broker;
    }

    ClusterIdentity identity() {
        return sockets.identity();
    }

    SimulatedProcess aeron() {
        return aeron;
    }

    long dueNs() {
        long dueNs = Math.min(stepDueNs, roundDueNs);
        for (Job job : jobs) {
            dueNs = Math.min(dueNs, dueNs(job));
        }
        return isDead ? Long.MAX_VALUE : dueNs;
    }

    /** Nearly every job needs the disk, and so waits while that hangs. */
    private long dueNs(Job job) {
        return machine.diskHealth.doneNs(job.dueNs, 0);
    }

    /** Does all that is due. Not from within a duty cycle of Aeron, since a job may enter any node. */
    void turn() throws Exception {
        while (dueNs() <= nanoTime()) {
            Optional<Job> job =
                    jobs.stream().filter(each -> dueNs(each) <= nanoTime()).findFirst();
            if (job.isPresent()) {
                jobs.remove(job.get());
                job.get().work.run();
                machine.onJobDone();
                // Reports age before the lifecycle acts on them.
                stepDueNs = nanoTime() + machine.delayNs();
            } else if (stepDueNs <= nanoTime()) {
                step();
            } else {
                monitor();
            }
        }
    }

    /** Follows each duty cycle of Aeron. */
    void applyEvents() throws Exception {
        while (!isDead
                && node.lifecycle().state() == NodeState.RUNNING
                && (stepDueNs <= nanoTime() || !aeron.lifecycle().events().isEmpty())) {
            step();
        }
    }

    private void step() throws Exception {
        if (broker != null) {
            ClusterParticipation participation = node.membership().orElseThrow();
            stepDueNs = nanoTime() + participation.doWork();
            if (participation.hasEnded() && !isDead) {
                participation.reportEnd();
                onEnded();
            }
        } else if (node.coordinator().isAdmitted()) {
            broker = machine.openJournal(node);
            node.join(broker, broker.head().logPosition());
        } else {
            try {
                stepDueNs = nanoTime() + node.coordinator().doWork();
            } catch (IOException e) {
                machine.onExit(e);
            }
        }
    }

    private void onEnded() throws IOException {
        if (broker.failure().isPresent() && broker.failure().get() == firstStartFailure) {
            // As at the start of its process, a node does not retry the first start on a journal that it has opened.
            cluster.trace(machine.id, "exits: its disk fails");
            machine.kill();
        } else if (broker.failure().isPresent()) {
            machine.onExit(broker.failure().get());
        } else {
            broker = null;
            isReopened = true;
            node.reopen(budget);
            node.lifecycle().listen(machine::onEntered);
        }
    }

    private void monitor() throws IOException {
        roundDueNs = nanoTime() + ROUND_NS;
        if (cluster.isMonitored()) {
            node.healthMonitor().round();
            node.membership().ifPresent(participation -> participation.scanner().doWork());
        }
        // SimulatedMembers takes the leader's steps, so that it can time faults by them.
        if (broker != null && node.report(NodeStatusReport.Query.NONE).role() != ClusterView.Role.LEADER) {
            node.changes().orElseThrow().round();
        }
    }

    /** From now on, the process reaches neither the network nor the disk from which the node restarts. */
    void kill() {
        isDead = true;
        if (aeron != null) {
            aeron.kill();
        }
        if (broker != null) {
            broker.journal.sync();
        }
    }

    /** Unless it was killed, the other nodes see a graceful shutdown. */
    void shutDown() throws Exception {
        if (aeron != null) {
            aeron.shutDown();
        }
        kill();
        node.coordinator().close();
    }

    @Override
    public long nanoTime() {
        return cluster.nowNs();
    }

    @Override
    public void execute(Runnable job) {
        jobs.add(new Job(nanoTime() + machine.delayNs(), job));
    }

    @Override
    public void wake() {
        stepDueNs = 0;
    }

    @Override
    public AeronNodeLifecycle start(
            RaftLogStartupRepair.Recovered log, Runnable onChange, Consumer<BatchId> onCommitted) throws IOException {
        if (hasLaunched && machine.diskHealth.isFailing()) {
            // Recovery syncs the Raft log's files before each start. The disk fails only after the first.
            IOException failure = new IOException("Input/output error");
            firstStartFailure = isReopened ? failure : null;
            throw failure;
        }
        hasLaunched = true;
        isReopened = false;
        Set<Correction> corrections = machine.onLaunch();
        aeron = new SimulatedProcess(cluster, machine.id, cluster.addresses().of(machine.id), machine.diskHealth);
        assertDoesNotThrow(
                () -> aeron.start(settings, sockets.identity(), corrections, counters, log, onChange, node::scrub));
        return aeron.lifecycle();
    }

    @Override
    public ResyncPinnedFiles pin(AeronNodeLifecycle run) throws IOException {
        return aeron.pin();
    }

    @Override
    public void stop(AeronNodeLifecycle run) {
        assertDoesNotThrow(aeron::shutDown);
        aeron = null;
    }

    @Override
    public Map<String, Integer> commonSettings() {
        return Map.of();
    }

    @Override
    public Optional<MemberList> nextMembers() {
        return Optional.of(cluster.configured(machine.id));
    }

    @Override
    public String reloadError() {
        return "";
    }

    @Override
    public long timeMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    @Override
    public ClusterView view() {
        NodeStatusReport own = node.report(NodeStatusReport.Query.NONE);
        return new ClusterView(
                settings.node(),
                own.clusterId(),
                peers.members(own),
                counters.read(0),
                Map.of(),
                Map.of(),
                peers.disks(own));
    }

    @Override
    public boolean isClosed() {
        return isDead;
    }
}
