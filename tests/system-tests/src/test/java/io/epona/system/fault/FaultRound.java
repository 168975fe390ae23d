package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.server.cli.CliResult;
import io.epona.system.fault.Fault.Needs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** One seed: a new cluster under the ledger's load, single or overlapping faults, and the final checks. */
final class FaultRound {
    private final FaultSettings settings;
    private final long seed;
    private final Path directory;
    private final Needs available;

    @FunctionalInterface
    private interface Phase {
        void run(FaultTestCluster rig) throws Exception;
    }

    FaultRound(FaultSettings settings, long seed, Path directory, Needs available) {
        this.settings = settings;
        this.seed = seed;
        this.directory = directory;
        this.available = available;
    }

    /**
     * One trial of the model, and the faults that it has left.
     *
     * @param hasTime is checked before each remaining fault of the model
     */
    void runSingle(FaultTable table, BooleanSupplier hasTime) throws Exception {
        Random random = new Random(seed);
        boolean isTls = settings.isTlsIn(seed);
        List<Fault> plan = FaultPlan.draw(settings, random).stream()
                .filter(fault -> fault.needs().compareTo(available) <= 0)
                .filter(fault -> isTls || fault != ReloadFaults.BAD_RELOAD)
                .toList();
        run(settings.heartbeatTimeoutMs(), isTls, "", rig -> {
            FaultInjector injector = new FaultInjector(rig, plan, random, table);
            if (settings.hasModel()) {
                FaultModelTrial.run(seed, injector, plan.size());
            }
            boolean hasMore = true;
            while (hasMore && hasTime.getAsBoolean()) {
                hasMore = injector.injectNext();
            }
        });
    }

    /** @param hasTime is checked before each burst, except in the short round */
    void runOverlapping(Map<OverlapMode, OverlapTotals> totals, BooleanSupplier hasTime) throws Exception {
        List<OverlapMode> modes = settings.overlapModes();
        for (OverlapMode mode : modes) {
            assertTrue(
                    mode.needs.compareTo(available) <= 0,
                    "mode needs root and nftables: epona.overlap=" + mode.label());
        }
        run(settings.overlapTimeoutMs(), settings.isTls(), OverlapPhase.CLIENT_OPTIONS, rig -> {
            OverlapPhase phase = new OverlapPhase(rig, available, totals);
            if (modes.isEmpty()) {
                phase.runShort(new Random(seed));
            } else {
                phase.run(modes, new Random(seed), hasTime);
            }
        });
    }

    private void run(int heartbeatTimeoutMs, boolean isTls, String clientOptions, Phase phase) throws Exception {
        boolean hasDisks = available != Needs.PROCESSES;
        boolean hasPassed = false;
        ProcessCluster cluster = new ProcessCluster(directory, hasDisks);
        try (cluster) {
            for (ClusterNodeProcess node : hasDisks ? cluster.nodes : List.<ClusterNodeProcess>of()) {
                TmpfsDisks.mount(node);
            }
            for (ClusterNodeProcess node : cluster.nodes) {
                node.installClock();
            }
            cluster.start(heartbeatTimeoutMs, isTls);
            cluster.awaitRejoin();
            assertEquals(isTls, NodeStatus.of(cluster.leader()).isEncrypted(), "encrypted");
            FaultTestCluster rig = new FaultTestCluster(cluster, directory, heartbeatTimeoutMs, clientOptions);
            phase.run(rig);
            finish(rig);
            hasPassed = true;
        } finally {
            for (ClusterNodeProcess node : hasDisks ? cluster.nodes : List.<ClusterNodeProcess>of()) {
                TmpfsDisks.unmount(node, !hasPassed);
            }
        }
    }

    private static void finish(FaultTestCluster rig) throws Exception {
        ProcessCluster cluster = rig.cluster;
        long confirmedCount = rig.finishLoad();
        NodeJournalChecks.awaitReplication(cluster, rig.traffic);
        rig.traffic.close();
        NodeJournalChecks.stopAndCompare(cluster);
        ClusterNodeProcess node = rig.anyNode();
        CliResult detach = CliResult.run("", "cluster", "detach", "--data", node.data.toString());
        assertEquals(0, detach.exitCode(), detach::toString);
        try (EponaBroker broker = EponaBroker.builder()
                .dataDirectory(node.data)
                .port(0)
                .resumeGraceMs(0)
                .start()) {
            rig.traffic.expectKeptAt(broker.uri());
        }
        FaultLogClock.print("round passed: confirmed=" + confirmedCount + " purges="
                + cluster.countLogged("Raft log purged") + " resyncs="
                + cluster.countLogged("resync complete"));
    }
}
