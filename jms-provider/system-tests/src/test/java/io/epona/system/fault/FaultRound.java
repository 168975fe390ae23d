package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.server.cli.CliRun;
import io.epona.system.fault.Fault.Needs;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** One seed: a new cluster under the ledger's load, one run of the model, the faults that it has left, and the final checks. */
final class FaultRound {
    private final FaultSettings settings;
    private final long seed;
    private final Path directory;
    private final Needs available;

    FaultRound(FaultSettings settings, long seed, Path directory, Needs available) {
        this.settings = settings;
        this.seed = seed;
        this.directory = directory;
        this.available = available;
    }

    /** @param hasTime is checked before each remaining fault of the model */
    void run(FaultTable table, BooleanSupplier hasTime) throws Exception {
        Random random = new Random(seed);
        boolean isTls = settings.isTlsIn(seed);
        List<Fault> plan = FaultPlan.draw(settings, random).stream()
                .filter(fault -> fault.needs().compareTo(available) <= 0)
                .filter(fault -> isTls || fault != ReloadFaults.BAD_RELOAD)
                .toList();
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
            cluster.start(settings.heartbeatTimeoutMs(), isTls);
            cluster.awaitRejoin();
            assertEquals(isTls, NodeStatus.of(cluster.leader()).isEncrypted(), "encrypted");
            FaultTestCluster rig = new FaultTestCluster(cluster, directory, settings.heartbeatTimeoutMs());
            FaultInjector injector = new FaultInjector(rig, plan, random, table);
            if (settings.hasModel()) {
                FaultModelRun.run(seed, injector, plan.size());
            }
            boolean hasMore = true;
            while (hasMore && hasTime.getAsBoolean()) {
                hasMore = injector.injectNext();
            }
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
        CliRun detach = CliRun.run("", "cluster", "detach", "--data", node.data.toString());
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
