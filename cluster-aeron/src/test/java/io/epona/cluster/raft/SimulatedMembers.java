package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.membership.MemberChangeRule;
import io.epona.cluster.peer.MembershipReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An operator who replaces, resizes and cancels at random, and leaders that follow the {@link MemberChangeRule}. */
final class SimulatedMembers {
    /** One for each of seven numbers, and a second for the first three. */
    static final int MACHINES = 10;

    private static final int NUMBERS = 7;
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int CALM_ROUNDS = 40;
    private static final int SETTLE_ROUNDS = 300;

    private final SimulatedCluster cluster;
    private final Random random;
    private final Set<String> coverage;
    private final List<SimulatedMachine> machines;
    private final Map<Long, Membership> byVersion = new HashMap<>();
    private Membership latest;
    private long dueNs;
    private boolean hasProposed;
    private boolean isSettling;
    private String waitReason = "";

    /** The machine that has failed for good, or null. */
    private SimulatedMachine lost;

    /** @param coverage is given each kind of step and each admission */
    SimulatedMembers(SimulatedCluster cluster, Random random, Set<String> coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
        machines = cluster.nodes().stream()
                .map(node -> new SimulatedMachine(cluster, node))
                .toList();
        latest = Membership.configured(resized(new MemberList(List.of()), random.nextBoolean() ? 3 : 5));
        at(latest.members()).forEach(machine -> machine.configure(latest.members()));
        countVoters();
    }

    private MemberList resized(MemberList list, int size) {
        return new MemberList(IntStream.range(0, size)
                .mapToObj(node -> node < list.size() ? list.address(node) : cluster.address(node))
                .toList());
    }

    private List<SimulatedMachine> at(MemberList list) {
        return machines.stream()
                .filter(machine -> list.addresses().contains(machine.address))
                .toList();
    }

    private void countVoters() {
        cluster.invariants()
                .setVoters(
                        at(latest.members()).stream()
                                .filter(machine -> !machine.isEmpty())
                                .map(machine -> machine.node.id)
                                .toList(),
                        latest.members().quorum());
    }

    /** A replacement takes one member's data away, so no other loss may overlap with it. */
    private boolean toleratesLoss() {
        return !(latest.isChanging()
                        && latest.target().size() == latest.members().size())
                && at(latest.members()).stream().noneMatch(SimulatedMachine::isEmpty);
    }

    void loseDisk(SimulatedNode node) throws IOException {
        if (toleratesLoss()) {
            machines.get(node.id).erase();
        }
    }

    /** @param mayRun false for a machine that has not restarted yet */
    void poll(IntPredicate mayRun) throws Exception {
        if (cluster.nowNs() < dueNs) {
            return;
        }
        dueNs = cluster.nowNs() + ROUND_NS;
        for (SimulatedMachine machine : machines) {
            if (machine.isOn()) {
                observe(machine.report().membership());
            }
        }
        Map<SimulatedMachine, MembershipReport> reports = new LinkedHashMap<>();
        for (SimulatedMachine machine : machines) {
            if (machine.isOn() && !machine.node.isPaused() && (machine.node.isUp() || mayRun.test(machine.node.id))) {
                reports.put(machine, machine.report());
            }
        }
        for (SimulatedMachine machine : reports.keySet()) {
            if (random.nextInt(3) > 0) {
                act(machine, reports);
                countVoters();
            }
        }
    }

    private void act(SimulatedMachine machine, Map<SimulatedMachine, MembershipReport> reports) throws Exception {
        MembershipReport own = reports.get(machine);
        Map<MemberEndpoints, MembershipReport> heard = new HashMap<>();
        reports.forEach((other, report) -> {
            if (other != machine
                    && machine.knows(other.address, own.membership())
                    && cluster.network().isConnected(machine.node.id, other.node.id)) {
                heard.put(other.address, report);
            }
        });
        if (own.role() != Role.FOLLOWER) {
            coverage.add(machine.act(heard).name());
        }
        if (own.role() == Role.LEADER && machine.node.isUp()) {
            heard.put(machine.address, own);
            lead(machine.node, own.membership(), heard);
        }
    }

    private void observe(Membership seen) throws IOException {
        if (seen.isCommitted()) {
            assertEquals(
                    byVersion.computeIfAbsent(seen.version(), version -> seen), seen, "a version has two memberships");
        }
        if (seen.version() <= latest.version()) {
            return;
        }
        Membership former = latest;
        latest = seen;
        cluster.trace(
                0, "version=" + seen.version() + " members=" + ids(seen.members()) + " target=" + ids(seen.target()));
        if (!seen.members().equals(former.members())) {
            assertNoSecondCluster();
            coverage.add(
                    seen.members().size() == former.members().size()
                            ? "replace"
                            : former.members().size() + " to " + seen.members().size());
        } else if (former.isChanging()) {
            coverage.add(seen.isChanging() ? "cancel halfway" : "cancel");
        } else {
            provide();
        }
        countVoters();
    }

    /** Machines that all have one list start a cluster with it once they are emptied, also those that were turned off. */
    private void assertNoSecondCluster() {
        machines.stream()
                .flatMap(machine -> machine.configured().stream())
                .filter(list -> at(list).stream()
                        .allMatch(machine -> machine.configured().equals(Optional.of(list))))
                .forEach(list -> assertFalse(
                        latest.members().hasQuorumWithout(list), "a second cluster can start: machines=" + ids(list)));
    }

    /** The operator shortens {@code cluster.members} only after a shrink. */
    private boolean isShrinking() {
        return latest.target().size() < latest.members().size();
    }

    private List<Integer> ids(MemberList list) {
        return at(list).stream().map(machine -> machine.node.id).toList();
    }

    /** Starts the new machines. A former member that still runs keeps its files if it is added again. Some settings stay stale. */
    private void provide() throws IOException {

        for (SimulatedMachine machine : at(latest.target())) {
            boolean isNew = !at(latest.members()).contains(machine);
            boolean keepsFiles = !isNew || latest.isGrowing() && machine.isOn();
            if (machine != lost && (isNew || !isShrinking() && random.nextInt(3) == 0)) {
                machine.configure(latest.target());
                if (!keepsFiles) {
                    machine.erase();
                }
            }
        }
    }

    private void lead(SimulatedNode leader, Membership current, Map<MemberEndpoints, MembershipReport> reports) {
        Set<Integer> healthy = reports.values().stream()
                .filter(report -> report.role().isHealthy())
                .map(MembershipReport::node)
                .collect(Collectors.toSet());
        MemberChangeRule rule = new MemberChangeRule(current, healthy, SimulatedMachine.EFFECTS_VERSION);
        Membership requested = wish(current, rule)
                .filter(target -> !target.equals(current.target()))
                .map(target -> current.withTarget(target, SimulatedMachine.CLUSTER_ID))
                .orElse(null);
        if (requested != null || current.isChanging()) {
            MemberChangeRule.Step step = rule.next(requested, reports);
            waitReason = step.toString();
            if (step instanceof MemberChangeRule.Propose propose) {
                leader.propose(propose.next());
                hasProposed = true;
            }
        }
    }

    private Optional<MemberList> wish(Membership current, MemberChangeRule rule) {
        if (current.isChanging()) {
            boolean isHalfway = current.members().size() % 2 == 0;
            boolean cancels = isSettling ? lost != null : random.nextInt(isHalfway ? 6 : 80) == 0;
            return cancels ? Optional.of(rule.cancellation()) : Optional.empty();
        } else if (isSettling) {
            return Optional.empty();
        }
        List<MemberEndpoints> replaced = new ArrayList<>(current.members().addresses());
        int node = random.nextInt(MACHINES - NUMBERS);
        replaced.set(node, cluster.address(replaced.contains(cluster.address(node)) ? node + NUMBERS : node));
        MemberList target = random.nextInt(3) == 0
                ? new MemberList(replaced)
                : resized(current.members(), 3 + 2 * random.nextInt(3));
        return Optional.of(target).filter(list -> rule.rejection(list).isEmpty());
    }

    /** Ends just as a leader proposes a version, so that a fault can hit that. Returns whether one has. */
    boolean runUntilProposal() throws Exception {
        hasProposed = false;
        for (int round = 0; round < CALM_ROUNDS && !hasProposed; round++) {
            runRound();
        }
        return hasProposed;
    }

    private void runRound() throws Exception {
        cluster.run(ROUND_NS, () -> false);
        poll(node -> true);
    }

    /** The change must complete by itself; or, if a machine is lost for good, its cancellation must. */
    void settle() throws Exception {
        isSettling = true;
        runRound();
        if (random.nextBoolean() && toleratesLoss()) {
            List<SimulatedMachine> candidates = at(random.nextBoolean() ? latest.members() : latest.target());
            lost = candidates.get(random.nextInt(candidates.size()));
            cluster.trace(lost.node.id, "is lost for good");
            coverage.add("lost machine");
            lost.turnOff();
        }
        for (int round = 0; round < CALM_ROUNDS / 4 || !isSettled(); round++) {
            assertTrue(round < SETTLE_ROUNDS, () -> "change is stuck: " + waitReason);
            MemberList setting = isShrinking() ? latest.members() : latest.target();
            at(setting).stream().filter(machine -> machine != lost).forEach(machine -> machine.configure(setting));
            runRound();
        }
        assertEquals(1, latest.members().size() % 2);
    }

    private boolean isSettled() {
        return !latest.isChanging()
                && at(latest.members()).stream()
                        .allMatch(machine -> machine == lost
                                || machine.node.isUp()
                                        && machine.node.status().role().isHealthy());
    }
}
