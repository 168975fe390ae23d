package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.system.fault.Fault.Needs;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Bursts of overlapping faults. After each, the cluster must serve and become whole without an operator. Used by one
 * thread.
 */
final class OverlapPhase {
    /**
     * A burst may keep the cluster from serving for longer than a client tries by default. The test's waits have a
     * deadline.
     */
    static final String CLIENT_OPTIONS = "?resumeTimeoutMs=0";

    /**
     * The bursts of each mode before a new cluster takes over, which bounds the logs and the messages that are kept.
     */
    private static final int BURSTS_PER_ROUND = 6;

    private static final int MAX_CYCLES = 4;
    private static final long KEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final String DIVERGED = "data that the cluster lacks";
    private static final String TERM_BEGINS = "term begins: term=";

    private final FaultTestCluster rig;
    private final Needs available;
    private final Map<OverlapMode, OverlapTotals> totals;

    OverlapPhase(FaultTestCluster rig, Needs available, Map<OverlapMode, OverlapTotals> totals) {
        this.rig = rig;
        this.available = available;
        this.totals = totals;
    }

    /** One short burst of each mode. */
    void runShort(Random random) throws Exception {
        for (OverlapMode mode : OverlapMode.values()) {
            burst(mode, 1, random.nextLong());
        }
    }

    /** @param hasTime is checked before each burst */
    void run(List<OverlapMode> modes, Random random, BooleanSupplier hasTime) throws Exception {
        for (int i = 0; i < BURSTS_PER_ROUND * modes.size() && hasTime.getAsBoolean(); i++) {
            burst(modes.get(i % modes.size()), random.nextInt(1, MAX_CYCLES + 1), random.nextLong());
        }
    }

    private void burst(OverlapMode mode, int cycleCount, long seed) throws Exception {
        if (mode.needs.compareTo(available) > 0) {
            return;
        }
        String title = "burst " + mode.label();
        FaultLogClock.print(title + ": cycles=" + cycleCount + " leader=" + rig.leader().number);
        try (RoleMonitor roles = new RoleMonitor(rig.cluster.nodes)) {
            OverlapTotals ofMode = totals.computeIfAbsent(mode, _ -> new OverlapTotals());
            long termsBefore = countTerms();
            AtomicBoolean hasEnded = new AtomicBoolean();
            AtomicLong keptCount = new AtomicLong();
            CompletableFuture<Long> confirmedNs = CompletableFuture.supplyAsync(
                    () -> keepUntil(hasEnded, keptCount), task -> new Thread(task).start());

            new FaultBurst(rig, roles, ofMode).run(mode, cycleCount, new Random(seed), available);
            long endNs = System.nanoTime();
            hasEnded.set(true);
            long kept = keptCount.get();
            FaultLogClock.print(title + ": faults have ended");

            rig.cluster.await("a send is confirmed after the faults", () -> {
                checkNoDivergence();
                return confirmedNs.isDone();
            });
            long recoveryMs = TimeUnit.NANOSECONDS.toMillis(confirmedNs.join() - endNs);
            rig.cluster.awaitRejoin();
            long rejoinMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - endNs);
            rig.awaitProgress();
            roles.check();
            checkNoDivergence();
            rig.cluster.checkLogs();
            long elections = countTerms() - termsBefore;
            ofMode.addBurst(elections, kept, recoveryMs, rejoinMs);
            FaultLogClock.print(title + " passed: elections=" + elections + " keptDuringFaults=" + kept + " recoveryMs="
                    + recoveryMs + " rejoinMs=" + rejoinMs);
        } catch (Exception | AssertionError e) {
            FaultLogClock.print(title + " FAILED: " + e);
            throw e;
        }
    }

    /**
     * Sends messages that stay until the round ends. The ledger alone would miss a confirmed message that is consumed
     * and then lost.
     *
     * @return when the first send that began after the faults was confirmed
     */
    private long keepUntil(AtomicBoolean hasEnded, AtomicLong count) {
        while (!hasEnded.get()) {
            LockSupport.parkNanos(KEEP_INTERVAL_NS);
            rig.traffic.keep();
            count.incrementAndGet();
        }
        rig.traffic.keep();
        return System.nanoTime();
    }

    /** The log keeps an alarm that a wiped disk has cleared. */
    private void checkNoDivergence() {
        for (ClusterNodeProcess node : rig.cluster.nodes) {
            assertEquals(List.of(), node.logged(DIVERGED), "divergence alarm: " + node);
        }
    }

    /** The terms that had a leader. */
    private long countTerms() {
        return rig.cluster.nodes.stream()
                .flatMap(node -> node.logged(TERM_BEGINS).stream())
                .map(line -> line.replaceFirst(".*" + TERM_BEGINS + "(\\d+).*", "$1"))
                .distinct()
                .count();
    }
}
