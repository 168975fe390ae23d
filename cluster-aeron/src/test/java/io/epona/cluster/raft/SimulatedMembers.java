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
import io.epona.cluster.progress.ReplicationStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An operator who replaces, resizes and cancels at random, and leaders that follow the {@link MemberChangeRule}. */
final class SimulatedMembers {
    /** One for each of seven numbers, and a second for the first three. */
    static final int MACHINES = 10;

    private static final int NUMBERS = 7;
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int CALM_ROUNDS = 40;
    private static final int FIREWALL_ROUNDS = 80;
    private static final int SETTLE_ROUNDS = 300;

    private final SimulatedCluster cluster;
    private final Random random;
    private final Set<String> coverage;
    private final List<SimulatedMachine> machines;
    private final Map<Long, Membership> byVersion = new HashMap<>();
    private final SimulatedFirewall firewall;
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
        firewall = new SimulatedFirewall(cluster);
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

    private MemberList replaced(MemberList list, int node) {
        List<MemberEndpoints> replaced = new ArrayList<>(list.addresses());
        replaced.set(node, cluster.address(replaced.contains(cluster.address(node)) ? node + NUMBERS : node));
        return new MemberList(replaced);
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
                                .filter(machine -> latest.isVoter(
                                        latest.members().addresses().indexOf(machine.address), machine.address))
                                .map(machine -> machine.node.id)
                                .toList(),
                        latest.members().quorum());
    }

    /** A replacement takes one member's vote away for a moment, so no other loss may overlap with it. */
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
            if (machine.isOn()
                    && !machine.node.isPaused()
                    && (machine.node.isAlive() || mayRun.test(machine.node.id))) {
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
            assertEquals(byVersion.computeIfAbsent(seen.version(), _ -> seen), seen, "a version has two memberships");
        }
        if (seen.version() <= latest.version()) {
            return;
        }
        Membership former = latest;
        latest = seen;
        cluster.trace(
                0, "version=" + seen.version() + " members=" + ids(seen.members()) + " target=" + ids(seen.target()));
        firewall.check(seen);
        firewall.open();
        if (seen.stage() == Membership.Stage.HANDOVER) {
            coverage.add("handover");
        } else if (!seen.members().equals(former.members())) {
            assertNoSecondCluster();
            coverage.add(
                    seen.members().size() == former.members().size()
                            ? "replace"
                            : former.members().size() + " to " + seen.members().size());
        } else if (former.isChanging()) {
            coverage.add(seen.isChanging() ? "cancel halfway" : "cancel");
        } else {
            provide();
            closeFirewallAtRandom();
        }
        countVoters();
    }

    /**
     * Machines that all have one list start a cluster with it once they are emptied, also those that were turned off.
     */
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

    /**
     * Starts the new machines. A former member that still runs keeps its files if it is added again. Some settings stay
     * stale.
     */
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

    /** Only before the machine has replicated. The operator cancels such a change sooner or later. */
    private void closeFirewallAtRandom() {
        if (isSettling || latest.learners().isEmpty() || random.nextInt(4) > 0) {
            return;
        }
        SimulatedMachine learner = at(latest.target()).stream()
                .filter(machine -> !at(latest.members()).contains(machine))
                .findFirst()
                .orElseThrow();
        if (!learner.node.isUp()) {
            coverage.add("firewall");
            // Among more than three, a step may be taken while any one member is down.
            SimulatedFirewall.Rule rule = SimulatedFirewall.Rule.values()[
                    random.nextInt(latest.members().size() == 3 ? 4 : 2)];
            firewall.close(learner.node.id, rule, stayingFollower(latest.target()));
        }
    }

    private int stayingFollower(MemberList target) {
        return at(latest.members()).stream()
                .filter(at(target)::contains)
                .min(Comparator.comparing(machine -> machine.node.isServing()))
                .orElseThrow()
                .node
                .id;
    }

    /**
     * Without other faults, a change must wait while its new machine is behind a firewall, and complete once that
     * opens.
     */
    void changeBehindFirewall(SimulatedFirewall.Rule rule, boolean isGrowth) throws Exception {
        isSettling = true;
        runUntil(() -> isSettled() && cluster.nodes().stream().anyMatch(SimulatedNode::hasAllConfirmed));
        int size = latest.members().size();
        MemberList target = isGrowth ? resized(latest.members(), size + 2) : replaced(latest.members(), 0);
        Membership begun = latest.withLearners(target, SimulatedMachine.CLUSTER_ID);
        cluster.nodes().stream().filter(SimulatedNode::isServing).forEach(leader -> leader.propose(begun));
        runUntil(() -> latest.equals(begun));

        firewall.close(isGrowth ? size + 1 : NUMBERS, rule, stayingFollower(target));
        for (int round = 0; round < FIREWALL_ROUNDS; round++) {
            runRound();
        }
        assertEquals(begun, latest);

        firewall.open();
        runUntil(this::isSettled);
        assertEquals(target, latest.members());
    }

    private void runUntil(BooleanSupplier isDone) throws Exception {
        for (int round = 0; !isDone.getAsBoolean(); round++) {
            assertTrue(round < SETTLE_ROUNDS, () -> "change is stuck: " + waitReason);
            runRound();
        }
    }

    /** The figures of the nodes that the leader hears. */
    private Map<MemberEndpoints, ReplicationStatus> replication(Map<MemberEndpoints, MembershipReport> reports) {
        Map<MemberEndpoints, ReplicationStatus> figures = new HashMap<>();
        for (SimulatedMachine machine : machines) {
            if (machine.node.isUp() && reports.containsKey(machine.address)) {
                int node = reports.get(machine.address).node();
                figures.put(machine.address, machine.node.status().replication(node, cluster.nowNs()));
            }
        }
        return figures;
    }

    private void lead(SimulatedNode leader, Membership current, Map<MemberEndpoints, MembershipReport> reports)
            throws Exception {
        Set<Integer> healthy = current.members().addresses().stream()
                .flatMap(address -> Stream.ofNullable(reports.get(address)))
                .filter(report -> report.role().isHealthy())
                .map(MembershipReport::node)
                .collect(Collectors.toSet());
        MemberChangeRule rule = new MemberChangeRule(current, healthy, SimulatedMachine.EFFECTS_VERSION);
        Membership requested = wish(current, rule)
                .filter(target -> !target.equals(current.target()))
                .map(target -> begin(current, rule, target))
                .orElse(null);
        if (requested != null || current.isChanging()) {
            MemberChangeRule.Step step = rule.next(requested, reports, replication(reports));
            waitReason = step.toString();
            if (step instanceof MemberChangeRule.Propose propose) {
                leader.propose(propose.next());
                hasProposed = true;
            } else if (step instanceof MemberChangeRule.StepDown) {
                coverage.add("step-down");
                leader.stepDown();
            }
        }
    }

    /** Some changes have no learners, as if an earlier build had begun them. */
    private Membership begin(Membership current, MemberChangeRule rule, MemberList target) {
        return random.nextInt(5) == 0
                ? current.withTarget(target, SimulatedMachine.CLUSTER_ID)
                : rule.begin(target, SimulatedMachine.CLUSTER_ID);
    }

    private Optional<MemberList> wish(Membership current, MemberChangeRule rule) {
        if (current.isChanging()) {
            boolean isHalfway = current.members().size() % 2 == 0 || current.stage() == Membership.Stage.HANDOVER;
            boolean cancels = isSettling ? lost != null : random.nextInt(isHalfway ? 6 : 80) == 0;
            return cancels ? Optional.of(rule.cancellation()) : Optional.empty();
        } else if (isSettling) {
            return Optional.empty();
        }
        MemberList target = random.nextInt(3) == 0
                ? replaced(current.members(), random.nextInt(MACHINES - NUMBERS))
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
        poll(_ -> true);
    }

    /** The change must complete by itself; or, if a machine is lost for good, its cancellation must. */
    void settle() throws Exception {
        firewall.open();
        isSettling = true;
        runRound();
        if (toleratesLoss() && random.nextInt(4) > 0) {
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
