package io.epona.cluster.raft;

import io.epona.cluster.simulation.SimulatedHost.Task;
import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.cluster.simulation.SimulatedNetwork.Effect;
import io.epona.cluster.simulation.SimulatedNetwork.LinkFault;
import io.epona.consensus.Correction;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** For each {@link Correction}, a sequence of faults that does harm without it. */
final class RaftScenario {
    /** Shorter than a stream takes to time out, and long enough for a ballot. */
    private static final int ELECTION_TIMEOUT_MS = 800;

    /** More than the load adds to a log during a scenario. */
    private static final int TAIL_ENTRIES = 30;

    private static final Set<Correction> NEED_FIVE_NODES =
            Set.of(Correction.TERM_BOUNDARIES, Correction.REPLAYED_SNAPSHOTS, Correction.MAJORITY_VOTE);
    private static final int CONSENSUS_CHANNEL = 1;
    private static final int MAX_SESSIONS = 10;
    private static final int MAX_ELECTIONS = 40;
    private static final long VOTE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long SLOW_FSYNC_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long FOLLOWER_FSYNC_NS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long STEP_LIMIT_NS = TimeUnit.SECONDS.toNanos(6);

    private final SimulatedCluster cluster;
    private final SimulatedNetwork network;
    private final List<SimulatedNode> nodes;

    private RaftScenario(SimulatedCluster cluster) {
        this.cluster = cluster;
        network = cluster.network();
        nodes = cluster.nodes();
    }

    /** A seed with which the network's delays let the scenario take its course. */
    static long seedOf(Correction correction) {
        return correction == Correction.REPLAYED_SNAPSHOTS ? 5 : 3;
    }

    static RaftSimulation.Result run(Correction correction, RaftSimulation simulation) throws Exception {
        return simulation.run(NEED_FIVE_NODES.contains(correction) ? 5 : 3, ELECTION_TIMEOUT_MS, cluster -> {
            cluster.awaitRecovery(cluster::startAll);
            new RaftScenario(cluster).stepsOf(correction).run();
            cluster.network().heal();
            return cluster.awaitRecovery(cluster::startAll);
        });
    }

    private Task stepsOf(Correction correction) {
        return switch (correction) {
            case OWN_TERM_ACKNOWLEDGEMENTS -> this::formerLeaderReturnsWithLongerLog;
            case TERM_CHECK -> this::voterMeetsFormerLeader;
            case TERM_BEFORE_ACKNOWLEDGEMENT -> this::earlierTermIsCommittedByCounting;
            case MONOTONIC_LOG_TERM -> this::replayIsInterrupted;
            case TERM_BOUNDARIES -> this::truncatedNodeLeads;
            case DELAYED_ANNOUNCEMENTS -> this::announcementArrivesLate;
            case QUORUM_DURING_SNAPSHOT -> this::leaderTurnsDeafDuringSnapshot;
            case REPLAYED_SNAPSHOTS -> this::snapshotOutlivesALaterTerm;
            case MAJORITY_VOTE -> this::longestLogReachesOneNode;
            case ADAPTIVE_BALLOTS -> this::votesAreSyncedSlowly;
            case ELECTION_TIMEOUTS -> this::leaderDiesBeforeItsFirstCommit;
            case STALE_SESSIONS -> this::leadersChangeQuickly;
            case CATCH_UP_UNDER_LOAD -> this::slowFollowerRestartsUnderLoad;
        };
    }

    /** The new leader would take the position in its canvass for an acknowledgement, and commit alone. */
    private void formerLeaderReturnsWithLongerLog() throws Exception {
        SimulatedNode former = isolateLeaderWithTail();
        SimulatedNode leader = await(node -> node != former && node.isServing());
        long tailEnd = former.status().log().end();
        network.heal();
        await(node -> node == former && node.status().log().end() < tailEnd);
        isolate(leader);
        runTimeouts(1);
    }

    /** The voter would help the former leader to commit entries that the winner's log outranks. */
    private void voterMeetsFormerLeader() throws Exception {
        SimulatedNode former = await(SimulatedNode::isServing);
        for (SimulatedNode other : nodes) {
            network.add(new LinkFault(former.id, other.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
        }
        await(node -> node.election() != ElectionState.CLOSED);
        isolate(former);
        await(node -> node.election() == ElectionState.FOLLOWER_BALLOT);
        isolate(await(node -> node.election() == ElectionState.LEADER_LOG_REPLICATION));
        runTimeouts(2);
        isolate(former);
        runTimeouts(4);
    }

    /**
     * Figure 8 of the Raft paper: a quorum has copied the tail of the first term, but a node with the second can still
     * win.
     */
    private void earlierTermIsCommittedByCounting() throws Exception {
        SimulatedNode first = isolateLeaderWithTail();
        for (SimulatedNode other : nodes) {
            if (other != first) {
                other.kill();
            }
        }
        restartKilled();
        SimulatedNode second = await(node -> node != first && node.election() == ElectionState.LEADER_REPLAY);
        isolate(second);
        int confirmed = cluster.invariants().confirmedCount();
        // With the correction, the third node knows the second term, and the first does not win.
        await(() -> first.election() == ElectionState.LEADER_REPLAY
                || cluster.invariants().confirmedCount() > confirmed);
        isolate(first);
        runTimeouts(6);
    }

    /** The follower would claim the first term for all of its log, and be told to truncate the second. */
    private void replayIsInterrupted() throws Exception {
        SimulatedNode former = await(SimulatedNode::isServing);
        former.propose(TAIL_ENTRIES * 4);
        cluster.awaitRecovery(cluster::startAll);
        former.shutDown();
        await(SimulatedNode::isServing);
        cluster.awaitRecovery(cluster::startAll);
        SimulatedNode follower = await(node -> !node.isServing());
        follower.kill();
        restartKilled();
        await(node -> node == follower && node.commitPosition() > 0);
        follower.pause(STEP_LIMIT_NS);
        SimulatedNode leader = await(SimulatedNode::isServing);
        SimulatedNode third = await(node -> node != leader && node != follower);
        network.add(new LinkFault(third.id, leader.id, CONSENSUS_CHANNEL, Effect.HOLD));
        await(() -> !leader.isServing());
        network.heal();
        await(SimulatedNode::isServing);
        follower.pause(0);
    }

    /** A node whose own term was cut off whole would tell another to keep the tail that they both had. */
    private void truncatedNodeLeads() throws Exception {
        SimulatedNode first = await(SimulatedNode::isServing);
        SimulatedNode second = await(node -> node != first);
        isolate(first, second);
        first.propose(TAIL_ENTRIES);
        cluster.run(cluster.electionTimeoutNs() / 2, () -> false);
        isolate(first);
        for (SimulatedNode one : nodes) {
            nodes.stream()
                    .filter(other -> one != second && other != second)
                    .forEach(other -> network.cut(one.id, other.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
        }
        await(node -> node == second && node.election() == ElectionState.LEADER_LOG_REPLICATION);
        isolate(first, second);
        network.separate(List.of(first.id), SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
        await(node -> node != first && node.isServing());
        isolate(first);
        for (int count = 0; count < MAX_ELECTIONS && !second.isServing(); count++) {
            await(() -> nodes.stream().allMatch(node -> node == first || node.election() == ElectionState.CLOSED));
            await(SimulatedNode::isServing).shutDown();
            await(SimulatedNode::isServing);
            cluster.startAll();
        }
        await(second::isServing);
    }

    /**
     * The follower gets the log, but no commit position. It would then take an old announcement for an order to
     * truncate.
     */
    private void announcementArrivesLate() throws Exception {
        SimulatedNode former = await(SimulatedNode::isServing);
        isolate(former);
        SimulatedNode follower = await(node -> node.election() == ElectionState.FOLLOWER_LOG_AWAIT);
        SimulatedNode leader = await(node -> node != former && node != follower);
        network.add(new LinkFault(leader.id, follower.id, CONSENSUS_CHANNEL, Effect.HOLD));
        await(() -> follower.election() == ElectionState.CANVASS);
        isolate(former);
        runTimeouts(1);
    }

    /** Its heartbeats would keep the followers from electing another. */
    private void leaderTurnsDeafDuringSnapshot() throws Exception {
        SimulatedNode leader = await(SimulatedNode::isServing);
        for (SimulatedNode other : nodes) {
            network.add(new LinkFault(other.id, leader.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
        }
        leader.takeSnapshot();
        await(() -> !leader.isServing());
        await(SimulatedNode::isServing);
    }

    /** Only the follower's service would take the snapshot, and its acknowledgements would then be out of sequence. */
    private void snapshotOutlivesALaterTerm() throws Exception {
        SimulatedNode first = await(SimulatedNode::isServing);
        SimulatedNode witness = await(node -> node != first);
        isolate(first, witness);
        first.takeSnapshot();
        SimulatedNode second = await(node -> node.election() == ElectionState.LEADER_LOG_REPLICATION);
        SimulatedNode follower = await(node -> node != first && node != witness && node != second);
        isolate(second, follower);
        await(() -> follower.election() == ElectionState.CLOSED);
        await(() -> !first.isServing());
        await(SimulatedNode::isServing);
        network.heal();
    }

    /** The former leader would deny its vote to the only node that it reaches, and that node to the three others. */
    private void longestLogReachesOneNode() throws Exception {
        SimulatedNode former = await(SimulatedNode::isServing);
        SimulatedNode link = await(node -> node != former);
        isolate(former, link);
        former.propose(1);
        cluster.run(VOTE_NS * 5, () -> false);
        nodes.forEach(node -> network.separate(List.of(node.id), SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
        former.propose(1);
        runTimeouts(2);
        network.heal();
        for (SimulatedNode other : nodes) {
            if (other != link) {
                network.cut(former.id, other.id, SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
            }
        }
        await(SimulatedNode::isServing);
    }

    /** Each ballot would time out before the voter had stored its vote. */
    private void votesAreSyncedSlowly() throws Exception {
        SimulatedNode former = await(SimulatedNode::isServing);
        cluster.listen(RaftScenario::syncVoteSlowly, () -> {});
        former.kill();
        await(SimulatedNode::isServing);
        cluster.listen(_ -> {}, () -> {});
    }

    private static void syncVoteSlowly(SimulatedNode node) {
        if (node.election() == ElectionState.CANDIDATE_BALLOT || node.election() == ElectionState.FOLLOWER_BALLOT) {
            node.pause(SLOW_FSYNC_NS);
        }
    }

    /** The follower would wait for the commit position for ever, and neither canvass nor vote. */
    private void leaderDiesBeforeItsFirstCommit() throws Exception {
        for (SimulatedNode node : nodes) {
            node.shutDown();
        }
        nodes.get(0).start();
        nodes.get(1).start();
        SimulatedNode follower = await(node -> node.election() == ElectionState.FOLLOWER_REPLAY);
        SimulatedNode leader = nodes.get(1 - follower.id);
        leader.kill();
        await(leader::isDown);
        leader.start();
        await(SimulatedNode::isServing);
    }

    /** Each leader leaves a session behind, and the next finds none free. */
    private void leadersChangeQuickly() throws Exception {
        for (int count = 0; count <= MAX_SESSIONS; count++) {
            SimulatedNode leader = await(SimulatedNode::isServing);
            isolate(leader);
            await(() -> !leader.isServing());
            network.heal();
            cluster.awaitRecovery(cluster::startAll);
        }
    }

    /** The leader would always have a batch that the follower has not synced yet. */
    private void slowFollowerRestartsUnderLoad() throws Exception {
        SimulatedNode follower = await(SimulatedNode::isServing);
        follower.shutDown();
        SimulatedNode leader = await(SimulatedNode::isServing);
        leader.propose(TAIL_ENTRIES);
        follower.diskHealth.slowDownTo(FOLLOWER_FSYNC_NS);
        follower.start();
        long deadlineNs = cluster.nowNs() + STEP_LIMIT_NS;
        while (!cluster.run(FOLLOWER_FSYNC_NS / 4, () -> follower.election() == ElectionState.CLOSED)) {
            if (cluster.nowNs() > deadlineNs) {
                throw new AssertionError("catch-up does not end: state=" + follower.election());
            }
            leader.propose(0);
        }
        follower.diskHealth.heal();
    }

    private SimulatedNode isolateLeaderWithTail() throws Exception {
        SimulatedNode leader = await(SimulatedNode::isServing);
        isolate(leader);
        leader.propose(TAIL_ENTRIES);
        return leader;
    }

    /** Replaces all faults of the network. */
    private void isolate(SimulatedNode... side) {
        network.heal();
        network.separate(Stream.of(side).map(node -> node.id).toList(), SimulatedNetwork.ALL_CHANNELS, Effect.DROP);
    }

    private void restartKilled() throws Exception {
        await(() -> nodes.stream().noneMatch(SimulatedNode::isKilled));
        cluster.startAll();
    }

    private void runTimeouts(int count) throws Exception {
        cluster.run(count * cluster.electionTimeoutNs(), () -> false);
    }

    private SimulatedNode await(Predicate<SimulatedNode> condition) throws Exception {
        Predicate<SimulatedNode> isFound = node -> node.isUp() && condition.test(node);
        await(() -> nodes.stream().anyMatch(isFound));
        return nodes.stream().filter(isFound).findFirst().orElseThrow();
    }

    private void await(BooleanSupplier condition) throws Exception {
        if (!cluster.run(STEP_LIMIT_NS, condition)) {
            throw new AssertionError("cluster does not reach the scenario's next step");
        }
    }
}
