package io.epona.system.fault;

import io.epona.system.model.ModelBroker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Injects the faults of a round one after the other, and checks after each that the cluster has recovered by itself. To
 * the model it is the broker: a restart is the next faults, up to one that causes a failover. Used by one thread at a
 * time.
 */
final class FaultInjector implements ModelBroker {
    /** A node prints this whenever it starts to serve. */
    private static final String READY = " ready in ";

    private static final int CRASH_ONE_IN = 3;

    private final FaultTestCluster rig;
    private final FaultTable table;
    private final Deque<Fault> plan;
    private final Random seeds;
    private int count;
    private int leaderCount;
    private boolean hadUnplannedFailover;

    FaultInjector(FaultTestCluster rig, List<Fault> plan, Random seeds, FaultTable table) {
        this.rig = rig;
        this.plan = new ArrayDeque<>(plan);
        this.seeds = seeds;
        this.table = table;
        rig.awaitProgress();
        leaderCount = rig.cluster.countLogged(READY);
    }

    @Override
    public List<Integer> ports() {
        return rig.cluster.ports();
    }

    @Override
    public boolean takesCrash(Random random) {
        return random.nextInt(CRASH_ONE_IN) == 0 && plan.stream().anyMatch(fault -> fault != FullDiskFaults.BACKLOG);
    }

    @Override
    public void restart(boolean isGraceful) {
        noteUnplannedFailover();
        int before = leaderCount;
        while (leaderCount == before) {
            inject(nextForModel());
        }
    }

    /**
     * The model's request that a crash interrupts is repeated at the next leader, which must not reject it for a full
     * disk.
     */
    private Fault nextForModel() {
        for (Fault fault : plan) {
            if (fault != FullDiskFaults.BACKLOG) {
                plan.remove(fault);
                return fault;
            }
        }
        return ProcessFaults.KILL_LEADER;
    }

    private void noteUnplannedFailover() {
        int current = rig.cluster.countLogged(READY);
        if (current != leaderCount) {
            FaultLogClock.print("failover without a fault");
            hadUnplannedFailover = true;
            leaderCount = current;
            rig.cluster.awaitRejoin();
        }
    }

    /** Whether the leader has changed between faults, as on an overloaded machine. The model does not expect that. */
    boolean hadUnplannedFailover() {
        noteUnplannedFailover();
        return hadUnplannedFailover;
    }

    /** Injects the next fault; false if none is left. */
    boolean injectNext() {
        if (plan.isEmpty()) {
            return false;
        }
        noteUnplannedFailover();
        inject(plan.remove());
        return true;
    }

    private void inject(Fault fault) {
        String title = "fault " + ++count + " " + fault.name();
        FaultLogClock.print(title + ": leader=" + rig.leader().number);
        rig.random.setSeed(seeds.nextLong());
        rig.takeLongestPauseMs();
        try {
            long startNs = System.nanoTime();
            fault.action().inject(rig);
            long liftedNs = rig.cluster.nodes.stream()
                    .mapToLong(ClusterNodeProcess::lastActionNs)
                    .max()
                    .orElseThrow();
            rig.cluster.awaitRejoin();
            long rejoinMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - liftedNs);
            rig.awaitProgress();
            rig.traffic.keep();
            rig.cluster.checkLogs();
            long pauseMs = rig.takeLongestPauseMs();
            table.add(fault, pauseMs, rejoinMs);
            FaultLogClock.print(title + " passed: durationMs=" + TimeUnit.NANOSECONDS.toMillis(liftedNs - startNs)
                    + " pauseMs=" + pauseMs + " rejoinMs=" + rejoinMs);
        } catch (Exception | AssertionError e) {
            FaultLogClock.print(title + " FAILED: " + e);
            throw new AssertionError(title + " failed: " + e, e);
        }
        leaderCount = rig.cluster.countLogged(READY);
    }

    /** The cluster outlives the model's trial. */
    @Override
    public void close() {
        FaultLogClock.print("model has ended");
    }
}
