package io.epona.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.files.RecordedMembers.Standing;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.membership.ModelledNodes.Node;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * An operator who changes and undoes member lists at random, on a network that loses and delays responses. Raft is a
 * model in which, as in Aeron, a node counts the votes of all members that run, whatever their lists.
 */
class MemberListSimulationTest {
    private static final int SEEDS = 300;
    private static final int STEPS = 1_500;

    private final Map<Integer, Map<MemberEndpoints, MemberListReport>> delayed = new HashMap<>();
    private Random random;
    private ModelledNodes nodes;
    private RaftLogExtent committed;
    private int target;

    @TestFactory
    Stream<DynamicTest> shouldElectOnlyLeadersWithAllCommittedEntriesAndServeOnceTheListsAgree() {
        AtomicInteger changes = new AtomicInteger();
        return SeedTests.withCoverage(
                SeedTests.of(Seeds.series(20, SEEDS), seed -> changes.addAndGet(run(seed))),
                () -> assertTrue(changes.get() > SEEDS, "too few changes were completed: " + changes));
    }

    private int run(long seed) {
        random = new Random(seed);
        target = anySize();
        nodes = new ModelledNodes(target);
        committed = nodes.node(0).log;
        delayed.clear();
        for (int step = 0; step < STEPS; step++) {
            act(nodes.node(random.nextInt(ModelledNodes.COUNT)));
        }
        return recover().generation() - 1;
    }

    private int anySize() {
        return 3 + 2 * random.nextInt(3);
    }

    private void act(Node node) {
        int choice = random.nextInt(100);
        if (choice == 0) {
            target = anySize();
        } else if (choice < 25) {
            restart(node, choice < 3 ? anySize() : target);
        } else if (choice < 27) {
            restart(node, 0);
        } else if (choice < 40) {
            delayed.put(node.number, nodes.poll(_ -> random.nextInt(8) > 0));
        } else if (choice < 80) {
            nodes.step(
                    node.number,
                    Objects.requireNonNullElseGet(
                            delayed.remove(node.number), () -> nodes.poll(_ -> random.nextInt(20) > 0)));
        } else if (node.isParticipating()) {
            List<Node> voters = new ArrayList<>(votersFor(node));
            Collections.shuffle(voters, random);
            lead(node, voters.subList(0, Math.min(voters.size(), node.configured.quorum() - 1)));
        }
    }

    private void restart(Node node, int size) {
        node.configured = node.number < size ? ModelledNodes.list(size) : null;
        delayed.remove(node.number);
    }

    private List<Node> votersFor(Node candidate) {
        return nodes.all().subList(0, candidate.configured.size()).stream()
                .filter(other -> other != candidate
                        && other.isParticipating()
                        && candidate.number < other.configured.size()
                        && candidate.log.isAsRecentAs(other.log))
                .toList();
    }

    /** With a quorum, a node is elected, and commits an entry on these voters. One empty member may resync from it. */
    private boolean lead(Node leader, List<Node> voters) {
        if (voters.size() + 1 < leader.configured.quorum()) {
            return false;
        }
        voters.forEach(voter -> assertEquals(leader.configured, voter.configured, "a quorum of two lists"));
        assertEquals(committed, leader.log, "leader lacks a committed entry");
        leader.vote = voters.stream().mapToLong(voter -> voter.vote).reduce(leader.vote, Math::max) + 1;
        assertTrue(leader.vote > committed.lastTerm(), "a term has two leaders");
        committed = ModelledNodes.log(leader.vote, committed.end() + 1);
        leader.log = committed;
        voters.forEach(voter -> follow(leader, voter));
        nodes.all().stream()
                .filter(node -> node.state == RaftState.EMPTY && leader.configured.equals(node.configured))
                .findFirst()
                .ifPresent(empty -> {
                    empty.state = RaftState.INTACT;
                    empty.recorded = latest().with(Standing.ADMITTED);
                    follow(leader, empty);
                });
        return true;
    }

    private static void follow(Node leader, Node follower) {
        follower.log = leader.log;
        follower.vote = leader.vote;
    }

    private RecordedMembers latest() {
        return nodes.all().stream()
                .map(node -> node.recorded)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(RecordedMembers::generation))
                .orElseThrow();
    }

    /** The operator gives all nodes the last list that was adopted, and all its members must take part again. */
    private RecordedMembers recover() {
        MemberList list = latest().current();
        nodes.all().forEach(node -> restart(node, list.size()));
        for (int round = 0; round < ModelledNodes.COUNT; round++) {
            nodes.settle();
            assertTrue(
                    nodes.all().stream().anyMatch(node -> node.isParticipating() && lead(node, votersFor(node))),
                    () -> "no leader: "
                            + nodes.all().stream().map(node -> node.reason).toList());
        }
        assertEquals(list.size(), nodes.settle().size());
        return latest();
    }
}
