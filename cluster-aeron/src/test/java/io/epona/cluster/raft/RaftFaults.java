package io.epona.cluster.raft;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.simulation.SimulatedDisk;
import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.cluster.simulation.SimulatedNetwork.Effect;
import io.epona.cluster.simulation.SimulatedNetwork.LinkFault;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Injects faults without waiting for recovery. Many are timed by a step of an election, and aimed at the node that
 * takes it.
 */
final class RaftFaults {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final List<ElectionState> TRIGGERS = List.of(
            ElectionState.CANDIDATE_BALLOT,
            ElectionState.FOLLOWER_BALLOT,
            ElectionState.LEADER_LOG_REPLICATION,
            ElectionState.LEADER_REPLAY,
            ElectionState.LEADER_READY,
            ElectionState.FOLLOWER_LOG_REPLICATION,
            ElectionState.FOLLOWER_REPLAY,
            ElectionState.FOLLOWER_CATCHUP,
            ElectionState.FOLLOWER_LOG_AWAIT,
            ElectionState.CLOSED);

    /** A seed enables some of these. */
    enum Fault {
        ISOLATION,
        PARTITION,
        BROKEN_LINK,
        ONE_WAY_LINK,
        /** Only the consensus messages, or only the log. */
        ONE_WAY_CHANNEL,
        BROKEN_CHANNEL,
        HELD_DATAGRAMS,
        PACKET_LOSS,
        PAUSE,
        KILL,
        POWER_LOSS,
        POWER_LOSS_EVERYWHERE,
        SHUTDOWN,
        LOST_DISK,
        SNAPSHOT,
        SLOW_DISK,
        HANGING_DISK,
        FAILING_DISK,
        /** Followers are told that their leader has exited, although it has not. */
        FALSE_HINT,
        /** A node of another cluster takes a member's place. */
        STRANGER
    }

    private final SimulatedCluster cluster;
    private final SimulatedNetwork network;
    private final List<SimulatedNode> nodes;
    private final Random random;
    private final Set<String> coverage;
    private final List<Fault> enabled = new ArrayList<>(List.of(Fault.ISOLATION));
    private final List<ElectionState> enabledTriggers = new ArrayList<>();
    private final long[] restartNs;
    private final List<ElectionState> triggers = new ArrayList<>();
    private final Set<SimulatedNode> erased = new HashSet<>();
    private SimulatedNode triggered;
    private SimulatedNode doomed;

    /** Null unless the members change. */
    private SimulatedMembers members;

    /** @param coverage is given each fault, and each state of an election in which one has begun */
    RaftFaults(SimulatedCluster cluster, Random random, Set<String> coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
        network = cluster.network();
        nodes = cluster.nodes();
        restartNs = new long[nodes.size()];
        for (int count = 1 + random.nextInt(6); count > 0; count--) {
            enabled.add(pick(List.of(Fault.values())));
            enabledTriggers.add(pick(TRIGGERS));
        }
        cluster.listen(this::onElectionState, this::onBlocked);
    }

    /** Leaves the starts to these members. */
    void superviseBy(SimulatedMembers changing) {
        members = changing;
    }

    static List<String> allCoverage() {
        List<String> all = new ArrayList<>();
        TRIGGERS.forEach(state -> all.add(state.name()));
        List.of(Fault.values()).forEach(fault -> all.add(fault.name()));
        all.addAll(List.of("delayed write", "failed write", "torn write"));
        return all;
    }

    private void onElectionState(SimulatedNode node) {
        if (triggered == null && triggers.contains(node.election())) {
            triggered = node;
            coverage.add(node.election().name());
        }
    }

    /** A kill in the middle of a duty cycle can fall between two of its writes. */
    private void onBlocked() {
        if (doomed != null && doomed.isUp() && random.nextInt(4) == 0) {
            try {
                doomed.kill();
            } catch (IOException e) {
                cluster.fail(e);
            }
        }
    }

    /** Waits for the moment of the next fault, and injects it. */
    void next() throws Exception {
        triggered = null;
        triggers.clear();
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            triggers.add(pick(enabledTriggers));
        }
        long deadlineNs = cluster.nowNs() + millis(random.nextInt(4) == 0 ? random.nextInt(1_000) : 2_000);
        while (triggered == null && cluster.nowNs() < deadlineNs) {
            cluster.run(POLL_NS, () -> triggered != null);
            restartNodes();
        }
        SimulatedNode target = triggered != null && random.nextInt(8) > 0 ? triggered : pickNode();
        cluster.run(random.nextBoolean() ? 0 : random.nextInt(1 << random.nextInt(20, 27)), () -> false);
        if (random.nextInt(3) > 0) {
            network.heal();
            cluster.trace(target.id, "fault: links are healed");
        }
        inject(pick(enabled), target);
    }

    /** Injects a fault within about the time that a commit takes. */
    void injectSoon() throws Exception {
        cluster.run(random.nextInt(1 << random.nextInt(19, 24)), () -> false);
        inject(pick(enabled), pickNode());
    }

    private SimulatedNode pickNode() {
        List<SimulatedNode> leaders =
                nodes.stream().filter(SimulatedNode::isServing).toList();
        return pick(leaders.isEmpty() || random.nextInt(4) == 0 ? nodes : leaders);
    }

    private void inject(Fault fault, SimulatedNode node) throws Exception {
        int other = (node.id + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
        cluster.trace(node.id, "fault: " + fault + " other=" + other);
        coverage.add(fault.name());
        switch (fault) {
            case ISOLATION -> network.separate(List.of(node.id), SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
            case PARTITION -> network.separate(List.of(node.id, other), SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
            case BROKEN_LINK -> network.cut(node.id, other, SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
            case ONE_WAY_LINK -> cutOneWay(node.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
            case ONE_WAY_CHANNEL -> cutOneWay(node.id, 1 + random.nextInt(2), pick(List.of(Effect.DROP, Effect.HOLD)));
            case BROKEN_CHANNEL ->
                network.separate(List.of(node.id), random.nextInt(MemberEndpoints.PORTS), Effect.DROP);
            case HELD_DATAGRAMS -> network.separate(List.of(node.id), SimulatedNetwork.ALL_CHANNELS, Effect.HOLD);
            case PACKET_LOSS -> network.separate(List.of(node.id), SimulatedNetwork.ALL_CHANNELS, Effect.DROP_SOME);
            case POWER_LOSS -> losePowerWhileWriting(node, List.of(node));
            case POWER_LOSS_EVERYWHERE -> losePowerWhileWriting(node, nodes);
            case SNAPSHOT -> nodes.stream().filter(SimulatedNode::isServing).forEach(SimulatedNode::takeSnapshot);
            case SLOW_DISK -> node.diskHealth.slowDownTo(millis(1 << random.nextInt(11)));
            case HANGING_DISK -> node.diskHealth.hangFor(millis(random.nextInt(1 << random.nextInt(10, 16))));
            case FAILING_DISK -> node.diskHealth.failFor(millis(random.nextInt(4_000)));
            case FALSE_HINT -> nodes.stream().filter(_ -> random.nextInt(4) > 0).forEach(SimulatedNode::suspectLeader);
            case STRANGER -> network.estrange(node.id);
            default -> disturb(fault, node);
        }
    }

    /** Cuts the power of one node or of all, mostly during a write. */
    void losePowerSoon() throws Exception {
        inject(random.nextBoolean() ? Fault.POWER_LOSS : Fault.POWER_LOSS_EVERYWHERE, pick(nodes));
    }

    /** Restarts a node at a new address, which each other node learns at another time. Needs host names. */
    void moveNode() throws Exception {
        SimulatedNode node = pickNode();
        disturb(pick(List.of(Fault.KILL, Fault.POWER_LOSS, Fault.SHUTDOWN)), node);
        cluster.trace(node.id, "fault: moves");
        cluster.addresses().move(node.id, random);
    }

    /** Runs a clone of a node until the faults end. */
    void cloneNode() throws Exception {
        SimulatedNode node = pickNode();
        if (node.isUp() && !node.isDamaged()) {
            cluster.trace(node.id, "fault: is cloned");
            coverage.add(node.isServing() ? "clone of a leader" : "clone of a follower");
            cluster.startClone(node);
        }
    }

    private void losePowerWhileWriting(SimulatedNode writing, List<SimulatedNode> targets) throws Exception {
        cluster.run(random.nextInt(3) == 0 ? 0 : millis(200), writing::isWriting);
        for (SimulatedNode target : targets) {
            disturb(Fault.POWER_LOSS, target);
        }
    }

    private void disturb(Fault fault, SimulatedNode node) throws Exception {
        if (!node.isAlive()) {
            return;
        }
        restartNs[node.id] = cluster.nowNs() + millis(random.nextInt(2_000));
        switch (fault) {
            case PAUSE -> node.pause(millis(random.nextInt(2_000)));
            case POWER_LOSS -> node.losePower();
            case SHUTDOWN -> node.shutDown();
            case LOST_DISK -> {
                node.kill();
                if (members != null) {
                    members.loseDisk(node);
                } else if (nodes.stream().noneMatch(SimulatedNode::isDamaged)) {
                    node.loseData(SimulatedDisk::erase);
                    erased.add(node);
                }
            }
            default -> kill(node);
        }
    }

    private void kill(SimulatedNode node) throws Exception {
        if (random.nextBoolean()) {
            doomed = node;
            cluster.run(cluster.electionTimeoutNs(), () -> !node.isUp());
            doomed = null;
        }
        node.killAndCloseSockets();
    }

    private void cutOneWay(int node, int channel, Effect effect) {
        boolean isInbound = random.nextBoolean();
        for (SimulatedNode other : nodes) {
            if (random.nextInt(4) > 0) {
                network.add(new LinkFault(isInbound ? other.id : node, isInbound ? node : other.id, channel, effect));
            }
        }
    }

    /**
     * Unless a disk is lost, leaves one node deaf, mute or isolated, or with a disk that hangs or fails; the others
     * must serve without it. Returns whether it does.
     */
    boolean leaveMinorityCutOff() {
        if (nodes.stream().anyMatch(SimulatedNode::isDamaged)) {
            return false;
        }
        SimulatedNode node = pickNode();
        int kind = random.nextInt(5);
        cluster.trace(node.id, "stays cut off: kind=" + kind);
        if (kind == 3) {
            node.diskHealth.hangFor(TimeUnit.HOURS.toNanos(1));
            return true;
        } else if (kind == 4) {
            node.diskHealth.failFor(TimeUnit.HOURS.toNanos(1));
            return true;
        }
        for (SimulatedNode other : nodes) {
            if (kind != 0) {
                network.add(new LinkFault(node.id, other.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
            }
            if (kind != 1) {
                network.add(new LinkFault(other.id, node.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
            }
        }
        return true;
    }

    boolean hasErased(SimulatedNode node) {
        return erased.contains(node);
    }

    /** Heals all links and disks, resumes the paused nodes, and ends a clone. */
    void end() throws Exception {
        cluster.endClone();
        network.heal();
        for (SimulatedNode node : nodes) {
            restartNs[node.id] = 0;
            node.pause(0);
            node.diskHealth.heal();
        }
        cluster.trace(0, "faults end");
    }

    /** As a supervisor does. */
    void restartNodes() throws Exception {
        if (members != null) {
            members.poll(node -> cluster.nowNs() >= restartNs[node]);
            return;
        }
        for (SimulatedNode node : nodes) {
            if (node.isDown() && cluster.nowNs() >= restartNs[node.id]) {
                node.start();
            }
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static long millis(int count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }
}
