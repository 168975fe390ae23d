package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.cluster.ClusterSettings;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.clock.SteadyClock;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.membership.NodeState;
import io.epona.cluster.simulation.SimulatedDisk;
import io.epona.cluster.simulation.SimulatedHost.Task;
import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.consensus.Correction;
import io.epona.journal.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/**
 * Runs real Raft nodes under load on the calling thread and a virtual clock, and checks the {@link RaftInvariants}
 * after each duty cycle. While one node waits within a duty cycle, the others run on top of its stack.
 */
final class SimulatedCluster {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** In virtual time, and less than the health monitor would wait before it restarted a node. */
    private static final long RECOVERY_LIMIT_NS = TimeUnit.SECONDS.toNanos(8);

    /** A node that has lost data waits for this many election timeouts, beyond those that the limits allow for. */
    private static final int RESYNC_WAIT_TIMEOUTS = 3;

    /** Long enough for the health monitor to restart a node twice, and for a resync. */
    private static final long MONITORED_LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    /** A node then purges a file of its log soon after it has filled it. */
    private static final long SHORT_LOG_LENGTH = 2 << 20;

    private static final int MTU = 1_408;
    private static final long START_TIME_MS = 1_800_000_000_000L;

    private final List<MemberEndpoints> members;
    private final Map<Integer, List<MemberEndpoints>> configured = new HashMap<>();
    private final Random random;
    private final SimulatedNetwork network;
    private final SimulatedAddresses addresses;
    private final Path directory;
    private final RaftInvariants invariants;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();
    private final SteadyClock clock = new SteadyClock(this::nowNs, START_TIME_MS);
    private final SimulatedConnection.Conditions connections = new SimulatedConnection.Conditions();
    private final SimulatedReleases releases = new SimulatedReleases();
    private final Set<String> coverage = new TreeSet<>();
    private final int proposalIntervalMs;
    private final int electionTimeoutMs;
    private Consumer<SimulatedNode> onElectionState = _ -> {};
    private Runnable onBlocked = () -> {};
    private Set<Integer> preferredLeaders = Set.of();
    private BiConsumer<SimulatedNode, NodeState> onLifecycleState = (_, _) -> {};
    private boolean isMonitored;
    private long bulkEnd;
    private long nowNs;
    private long proposalDueNs;
    private Throwable failure;

    /** Null unless a clone of a node runs. */
    private SimulatedProcess clone;

    SimulatedCluster(
            List<MemberEndpoints> members,
            int electionTimeoutMs,
            Path directory,
            Random random,
            Set<Correction> corrections)
            throws IOException {
        this.members = members;
        this.random = random;
        network = new SimulatedNetwork(members, this::nowNs, new Random(random.nextLong()));
        addresses = new SimulatedAddresses(members, this::nowNs);
        this.directory = directory;
        invariants = new RaftInvariants(members.size());
        proposalIntervalMs = random.nextBoolean() ? 40 : 200;
        this.electionTimeoutMs = electionTimeoutMs;
        for (int id = 0; id < members.size(); id++) {
            Path root = directory.resolve("node-" + id);
            SimulatedDisk disk = new SimulatedDisk(root, NodeSettings.LOG_FILE_LENGTH);
            nodes.add(new SimulatedNode(id, this, disk, random.nextLong(), corrections));
        }
    }

    MemberEndpoints address(int machine) {
        return members.get(machine);
    }

    /** Gives a machine other members than all machines, from its next start. Its number is its place among them. */
    void configure(int machine, MemberList list) {
        configured.put(machine, list.addresses());
    }

    MemberList configured(int machine) {
        return new MemberList(configured.getOrDefault(machine, members));
    }

    SimulatedNode nodeAt(MemberEndpoints address) {
        return nodes.get(members.indexOf(address));
    }

    /** Before the first start: the nodes form the cluster themselves, run their monitors, and keep a short log. */
    void monitor(BiConsumer<SimulatedNode, NodeState> listener) {
        isMonitored = true;
        onLifecycleState = listener;
    }

    boolean isMonitored() {
        return isMonitored;
    }

    void onLifecycleState(SimulatedNode node, NodeState state) {
        onLifecycleState.accept(node, state);
    }

    /** Makes the leaders propose long batches until the log has reached a position. */
    void loadUpTo(long position) {
        bulkEnd = position;
    }

    long bulkEnd() {
        return bulkEnd;
    }

    SimulatedReleases releases() {
        return releases;
    }

    SimulatedConnection.Conditions connections() {
        return connections;
    }

    void cover(String event) {
        coverage.add(event);
    }

    Set<String> coverage() {
        return coverage;
    }

    NodeSettings settings(int machine, Path files) {
        List<MemberEndpoints> list = configured(machine).addresses();
        return new NodeSettings(
                list.indexOf(address(machine)),
                new MembershipStore(new MemberList(list), files),
                files,
                isMonitored ? SHORT_LOG_LENGTH : ClusterSettings.MIN_LOG_LENGTH,
                electionTimeoutMs,
                isMonitored ? NodeSettings.MAX_CONTROL_MTU : MTU,
                "",
                null,
                false,
                preferredLeaders,
                0,
                "",
                addresses.nameServerOf(machine));
    }

    /** Affects the nodes that start from now on. */
    void preferLeaders(Set<Integer> numbers) {
        preferredLeaders = numbers;
    }

    RaftPlatform platform(Set<Correction> corrections, LongUnaryOperator onLogWrite, StorageDirectory log) {
        return new RaftPlatform(clock, new Random(random.nextLong()), corrections, onLogWrite, _ -> log);
    }

    long electionTimeoutNs() {
        return TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs);
    }

    long nowNs() {
        return nowNs;
    }

    SimulatedNetwork network() {
        return network;
    }

    SimulatedAddresses addresses() {
        return addresses;
    }

    /**
     * Starts Aeron on a copy of a running node's files, at an address to which no name leads. This is a clone that
     * neither its wait for its own name nor encryption keeps out. It replaces an earlier clone.
     */
    void startClone(SimulatedNode original) throws Exception {
        endClone();
        Path files = directory.resolve("clone");
        original.disk.cloneTo(files);
        SimulatedRunner runner = original.runner().orElseThrow();
        LastCommittedJournalBatch head = runner.broker().head();
        clone = new SimulatedProcess(this, original.id, addresses.unused(), new SimulatedDiskHealth(this::nowNs));
        clone.start(
                settings(original.id, files),
                runner.identity(),
                EnumSet.allOf(Correction.class),
                new ClusterNodeCounters(),
                new RaftLogStartupRepair(files).recover(head.batchId(), head.logPosition()),
                () -> {},
                () -> {});
    }

    void endClone() throws Exception {
        if (clone != null) {
            SimulatedProcess ending = clone;
            clone = null;
            ending.kill();
            ending.shutDown();
            NodeDataDirectories.delete(directory.resolve("clone"));
        }
    }

    RaftInvariants invariants() {
        return invariants;
    }

    List<SimulatedNode> nodes() {
        return nodes;
    }

    /** The first of the nodes that serve. */
    SimulatedNode leader() {
        return nodes.stream().filter(SimulatedNode::isServing).findFirst().orElseThrow();
    }

    List<String> trace() {
        return trace;
    }

    void trace(int node, String event) {
        trace.add(String.format("%9.4f node %d %s", nowNs / 1e9, node, event));
    }

    /** The listeners may break links and kill nodes, also in the middle of a duty cycle. */
    void listen(Consumer<SimulatedNode> electionListener, Runnable blockedListener) {
        onElectionState = electionListener;
        onBlocked = blockedListener;
    }

    void onElectionState(SimulatedNode node) {
        onElectionState.accept(node);
    }

    /** Aeron would swallow an exception from within its wait, so the first is kept until the stack has unwound. */
    void fail(Throwable cause) {
        failure = failure == null ? cause : failure;
    }

    /** Returns whether the condition has come true in time. */
    boolean run(long durationNs, BooleanSupplier isDone) throws Exception {
        long deadlineNs = nowNs + durationNs;
        while (failure == null && nowNs < deadlineNs && !isDone.getAsBoolean()) {
            long nextNs = deadlineNs;
            for (SimulatedNode node : nodes) {
                nextNs = Math.min(nextNs, node.lifecycleDueNs());
            }
            step(nextNs);
            for (SimulatedNode node : nodes) {
                if (failure == null) {
                    node.turnLifecycle();
                }
            }
        }
        if (failure != null) {
            throw new AssertionError(failure.getMessage(), failure);
        }
        return isDone.getAsBoolean();
    }

    void runWhileBlocked(long deadlineNs, BooleanSupplier isDone) {
        if (failure == null) {
            onBlocked.run();
        }
        while (failure == null && nowNs < deadlineNs && !isDone.getAsBoolean()) {
            step(deadlineNs);
        }
        nowNs = failure == null ? nowNs : Math.max(nowNs, deadlineNs);
    }

    private void step(long deadlineNs) {
        long nextNs = Math.min(Math.min(deadlineNs, proposalDueNs), network.nextArrivalNs());
        for (SimulatedNode node : nodes) {
            nextNs = Math.min(nextNs, node.dueNs());
        }
        nowNs = Math.max(nowNs, Math.min(nextNs, cloneDueNs()));
        network.deliver();
        if (failure == null && cloneDueNs() <= nowNs) {
            turnClone();
        }
        if (nowNs >= proposalDueNs) {
            proposalDueNs = nowNs + TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(proposalIntervalMs));
            nodes.forEach(node -> node.proposeAtRandom());
        }
        for (SimulatedNode node : nodes) {
            if (failure == null && node.dueNs() <= nowNs) {
                turn(node);
            }
        }
    }

    private long cloneDueNs() {
        return clone == null ? Long.MAX_VALUE : clone.dueNs();
    }

    private void turnClone() {
        try {
            clone.turn();
            assertFalse(clone.isRunning() && clone.isElected(), "a clone was elected");
        } catch (Exception | AssertionError e) {
            fail(e);
        }
    }

    private void turn(SimulatedNode node) {
        try {
            int confirmedCount = invariants.confirmedCount();
            node.turn();
            for (SimulatedNode each : nodes) {
                if (each == node || invariants.confirmedCount() != confirmedCount) {
                    each.checkLog();
                }
            }
            invariants.checkQuorum();
        } catch (Exception | AssertionError e) {
            fail(e);
        }
    }

    void startAll() throws Exception {
        for (SimulatedNode node : nodes) {
            if (node.isDown()) {
                node.start();
            }
        }
    }

    /**
     * Waits until a leader has all its batches confirmed, and then until all nodes have applied them.
     *
     * @param supervisor starts the nodes that are down
     * @return how many milliseconds the first took
     */
    long awaitRecovery(Task supervisor) throws Exception {
        long recoveryMs = awaitService(supervisor);
        int count = invariants.confirmedCount();
        await(
                supervisor,
                "a node does not catch up",
                () -> nodes.stream()
                        .allMatch(node -> node.isUp()
                                && !node.isDamaged()
                                && node.journalCount() >= count
                                && node.status().role().isHealthy()));
        return recoveryMs;
    }

    /** The first part of {@link #awaitRecovery}. */
    long awaitService(Task supervisor) throws Exception {
        long startNs = nowNs;
        int formerCount = invariants.confirmedCount();
        await(
                supervisor,
                "no leader confirms a new batch",
                () -> invariants.confirmedCount() > formerCount
                        && nodes.stream().anyMatch(SimulatedNode::hasAllConfirmed));
        return TimeUnit.NANOSECONDS.toMillis(nowNs - startNs);
    }

    void await(Task supervisor, String problem, BooleanSupplier condition) throws Exception {
        long deadlineNs = nowNs + (isMonitored ? MONITORED_LIMIT_NS : RECOVERY_LIMIT_NS);
        if (nodes.stream().anyMatch(SimulatedNode::isDamaged)) {
            deadlineNs += RESYNC_WAIT_TIMEOUTS * electionTimeoutNs();
        }
        do {
            supervisor.run();
            if (nowNs > deadlineNs) {
                throw new AssertionError("cluster does not recover: " + problem);
            }
        } while (!run(POLL_NS, condition));
    }

    /** Ends all processes, also after a failure. */
    void close() throws Exception {
        fail(new IllegalStateException("cluster is closed"));
        endClone();
        for (SimulatedNode node : nodes) {
            node.shutDown();
        }
    }
}
