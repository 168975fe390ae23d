package io.epona.system.fault;

import io.epona.system.fault.Fault.Needs;
import io.epona.system.fault.Firewall.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Faults that follow each other without waiting for recovery. A burst starts from a healthy cluster. Used by one
 * thread.
 */
final class FaultBurst {
    private static final int MIN_INTERVAL_MS = 300;
    private static final int MAX_INTERVAL_MS = 1_800;
    private static final int RAPID_CYCLE = 10;

    /** Long enough for a JVM to start, or most faults after a kill would hit a node that does nothing yet. */
    private static final int MAX_CHANGE_WAIT_MS = 4_000;

    private static final int MAX_LEADER_WAIT_MS = 10_000;
    private static final int MAX_DURATION_TIMEOUTS = 3;
    private static final int ALL_NODES_ONE_IN = 4;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final List<Kind> MIXED_CYCLE = List.of(
            Kind.PARTITION,
            Kind.PARTITION,
            Kind.ONE_WAY,
            Kind.ONE_WAY,
            Kind.PAUSE,
            Kind.PAUSE,
            Kind.KILL,
            Kind.POWER_LOSS,
            Kind.WIPE);

    private final FaultTestCluster rig;
    private final RoleMonitor roles;
    private final OverlapTotals totals;
    private final ActiveFaults active;

    /** The node that has lost its disk last; null if none has. */
    private ClusterNodeProcess wiped;

    private long wipedNs;

    /** What the next mixed fault follows. */
    private enum Trigger {
        INTERVAL,
        /** A node enters an election, begins a resync or becomes leader. */
        ROLE_CHANGE,
        /**
         * An interval in which some node leads. Otherwise a slow machine would commit next to nothing during a burst.
         */
        LEADER
    }

    private enum Kind {
        PARTITION(Needs.NFTABLES),
        ONE_WAY(Needs.NFTABLES),
        PAUSE(Needs.PROCESSES),
        KILL(Needs.PROCESSES),
        POWER_LOSS(Needs.PROCESSES),
        WIPE(Needs.PROCESSES);

        private final Needs needs;

        Kind(Needs needs) {
            this.needs = needs;
        }
    }

    FaultBurst(FaultTestCluster rig, RoleMonitor roles, OverlapTotals totals) {
        this.rig = rig;
        this.roles = roles;
        this.totals = totals;
        active = new ActiveFaults(rig.cluster);
    }

    /** Returns as soon as the last fault is lifted: all links pass, and all processes have been started. */
    void run(OverlapMode mode, int cycleCount, Random random, Needs available) throws Exception {
        if (mode == OverlapMode.RAPID) {
            isolateRapidly(cycleCount * RAPID_CYCLE, random);
        } else {
            mix(cycleCount, random, available);
        }
    }

    private void isolateRapidly(int count, Random random) throws Exception {
        List<ClusterNodeProcess> nodes = rig.cluster.nodes;
        Firewall firewall = new Firewall(nodes);
        for (int i = 0; i < count; i++) {
            ClusterNodeProcess node = nodes.get(random.nextInt(nodes.size()));
            begin(Kind.PARTITION, node);
            firewall.cutOnly(Link.around(node, rig.cluster.others(node)));
            proceed(random.nextInt(MIN_INTERVAL_MS, MAX_INTERVAL_MS + 1), () -> false);
        }
        firewall.heal();
    }

    private void mix(int cycleCount, Random random, Needs available) throws Exception {
        for (int i = 0; i < cycleCount; i++) {
            List<Kind> cycle = new ArrayList<>(MIXED_CYCLE);
            Collections.shuffle(cycle, random);
            for (Kind kind : cycle) {
                // A fault's choices depend on the cluster's state, and must not shift those of the next.
                rig.random.setSeed(random.nextLong());
                if (kind.needs.compareTo(available) <= 0) {
                    inject(kind, awaitTarget());
                }
            }
        }
        proceed(Long.MAX_VALUE, active::isEmpty);
    }

    /** Waits for the moment of the next fault, and returns its node. */
    private ClusterNodeProcess awaitTarget() throws Exception {
        Trigger trigger = rig.pick(List.of(Trigger.values()));
        int intervalMs = rig.random.nextInt(MIN_INTERVAL_MS, MAX_INTERVAL_MS + 1);
        roles.takeChanged();
        switch (trigger) {
            case INTERVAL -> proceed(intervalMs, () -> false);
            case ROLE_CHANGE -> proceed(MAX_CHANGE_WAIT_MS, roles::hasChanged);
            case LEADER -> {
                proceed(MAX_LEADER_WAIT_MS, () -> roles.leader().isPresent());
                proceed(intervalMs, () -> false);
            }
            default -> throw new IllegalArgumentException("unknown trigger: trigger=" + trigger);
        }
        proceed(Long.MAX_VALUE, () -> !active.running().isEmpty());
        List<ClusterNodeProcess> running = active.running();
        ClusterNodeProcess any = rig.pick(running);
        // Faults of followers alone would seldom cause an election.
        return rig.pick(List.of(roles.takeChanged(), roles.leader()))
                .filter(running::contains)
                .orElse(any);
    }

    /** Lifts faults as they expire, until the condition holds or the time has passed. */
    private void proceed(long durationMs, BooleanSupplier isDone) throws Exception {
        long startNs = System.nanoTime();
        do {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            rig.cluster.nodes.forEach(ClusterNodeProcess::checkAlive);
            roles.check();
            active.liftExpired();
        } while (!isDone.getAsBoolean() && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) < durationMs);
    }

    private void inject(Kind drawn, ClusterNodeProcess node) throws IOException, InterruptedException {
        Kind kind = drawn == Kind.WIPE && !mayWipe(node) ? Kind.KILL : drawn;
        int durationMs = rig.random.nextInt(MIN_INTERVAL_MS, MAX_DURATION_TIMEOUTS * rig.heartbeatTimeoutMs);
        begin(kind, node);
        switch (kind) {
            case PARTITION -> active.cut(Link.around(node, someOthers(node)), durationMs);
            case ONE_WAY -> active.cut(oneWay(node), durationMs);
            case PAUSE -> pause(node, durationMs);
            case KILL -> kill(List.of(node));
            case POWER_LOSS -> losePower(node);
            case WIPE -> wipe(node);
            default -> throw new IllegalArgumentException("unknown kind of fault: kind=" + kind);
        }
    }

    private void begin(Kind kind, ClusterNodeProcess node) {
        List<RoleMonitor.Activity> activities = roles.activities();
        totals.addFault(activities);
        FaultLogClock.print("fault " + kind + ": node=" + node.number + " during=" + activities);
    }

    /** Mostly all of them. */
    private List<ClusterNodeProcess> someOthers(ClusterNodeProcess node) {
        List<ClusterNodeProcess> others = rig.cluster.others(node);
        return rig.random.nextInt(3) == 0 ? List.of(rig.pick(others)) : others;
    }

    private List<Link> oneWay(ClusterNodeProcess node) {
        boolean isOutgoing = rig.random.nextBoolean();
        return someOthers(node).stream()
                .map(other -> isOutgoing ? new Link(node, other) : new Link(other, node))
                .toList();
    }

    private void pause(ClusterNodeProcess node, int durationMs) throws IOException, InterruptedException {
        node.pause();
        active.keepStopped(List.of(node), durationMs, ClusterNodeProcess::resume);
    }

    /** The nodes are down only briefly, since their start takes longer than an election. */
    private void kill(List<ClusterNodeProcess> nodes) throws IOException, InterruptedException {
        ClusterNodeProcess.kill(nodes);
        active.keepStopped(nodes, rig.random.nextInt(rig.heartbeatTimeoutMs), ClusterNodeProcess::start);
    }

    private void losePower(ClusterNodeProcess node) throws IOException, InterruptedException {
        List<ClusterNodeProcess> nodes = rig.random.nextInt(ALL_NODES_ONE_IN) == 0 ? active.running() : List.of(node);
        kill(nodes);
        for (ClusterNodeProcess killed : nodes) {
            TornRaftWrite.append(killed);
        }
    }

    /** A disk counts as lost until its node has rejoined, and the cluster survives the loss of a minority only. */
    private boolean mayWipe(ClusterNodeProcess node) {
        return wiped == null || wiped == node || roles.isHealthySince(wiped, wipedNs);
    }

    private void wipe(ClusterNodeProcess node) throws IOException, InterruptedException {
        kill(List.of(node));
        wiped = node;
        wipedNs = System.nanoTime();
        // A node that was wiped before may not have created it again.
        if (node.data.toFile().exists()) {
            SystemCommands.deleteTree(node.data);
        }
        node.note("data deleted");
    }
}
