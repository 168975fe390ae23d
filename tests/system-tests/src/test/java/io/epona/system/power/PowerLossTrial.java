package io.epona.system.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ledger.VerificationResult;
import io.epona.journal.segment.SegmentHeader;
import io.epona.server.cli.CliResult;
import io.epona.system.fault.ClusterNodeProcess;
import io.epona.system.fault.FaultLogClock;
import io.epona.system.fault.NodeJournalChecks;
import io.epona.system.fault.ProcessCluster;
import io.epona.system.fault.SystemCommands;
import io.epona.system.fault.TrialProcess;
import io.epona.system.power.PowerFaults.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process of {@link PowerLossSystemTest}: injects the faults of one seed into one {@link Setup}. */
final class PowerLossTrial {
    private static final Logger LOGGER = LoggerFactory.getLogger(PowerLossTrial.class);

    /** Small segments and caches, so that rolling, recycling, compaction, sorting and checkpoints never rest. */
    private static final List<String> SETTINGS = List.of(
            "journal.segmentLength=262144",
            "journal.sortDelayMs=100",
            "limits.queueCache=65536",
            "limits.transaction=32768",
            "destinations.#.maxDeliveries=0",
            "transactions.timeoutMs=86400000",
            "resumeGraceMs=60000");

    /** The smallest Raft log, and the frames of a real network. */
    private static final List<String> CLUSTER_SETTINGS =
            List.of("cluster.logLength=67108864", "cluster.mtu=1408", "cluster.heartbeatTimeoutMs=2000");

    private static final int MAX_CALM_MS = 1_500;

    private final List<Machine> machines = new ArrayList<>();
    private final BrokerLogs logs = new BrokerLogs(machines);
    private final Path directory;
    private final Setup setup;
    private final Random random;
    private final ProcessCluster cluster;

    private PowerLossTrial(Path directory, long seed) throws IOException {
        this.directory = directory;
        setup = Setup.of(seed);
        // Consecutive seeds would give Random similar first values.
        random = new Random(new SplittableRandom(seed).nextLong());
        cluster = new ProcessCluster(directory, false, setup.machineCount());
    }

    /** @param arguments the directory for logs and data, and the seed */
    public static void main(String... arguments) throws Exception {
        TrialProcess.begin(true);
        PowerLossTrial trial = new PowerLossTrial(Path.of(arguments[0]), Long.parseLong(arguments[1]));
        try {
            trial.run();
        } catch (Exception | AssertionError e) {
            LOGGER.error("trial has thrown", e);
            FaultLogClock.print("FAILED for " + trial.setup + ": " + e);
            trial.keepData();
            TrialProcess.exit(1);
        }
        TrialProcess.exit(0);
    }

    private void run() throws Exception {
        FaultLogClock.print("trial starts: " + setup);
        start();
        MixedLoad load = new MixedLoad(cluster, random.nextLong());
        String prefix = System.getProperty("epona.powerFaults", "");
        List<Fault> plan = new PowerFaults(cluster, machines, load, logs, random)
                .plan().stream()
                        .filter(fault -> fault.name().startsWith(prefix))
                        .toList();
        assertFalse(plan.isEmpty(), "no such fault: prefix=" + prefix);
        load.awaitProgress();
        for (Fault fault : plan) {
            cluster.hold(random.nextInt(MAX_CALM_MS));
            FaultLogClock.print("fault: " + fault.name());
            fault.injection().run();
            load.awaitProgress();
            load.awaitRejoin();
            logs.check();
        }
        checkCoverage(load);
        VerificationResult result = load.finish();
        checkJournals();
        logs.check();
        FaultLogClock.print("trial passed: faults=" + plan.size() + " confirmed=" + result.confirmed() + " disks="
                + machines.stream().map(machine -> machine.disk().status()).toList());
    }

    private void start() throws IOException, InterruptedException {
        Path program = VolatileDisk.compile(directory);
        for (ClusterNodeProcess node : cluster.nodes) {
            machines.add(new Machine(node, new VolatileDisk(program, node.disk, setup.fileSystem(), random.nextInt())));
        }
        List<String> settings = new ArrayList<>(SETTINGS);
        if (cluster.isReplicated()) {
            settings.addAll(CLUSTER_SETTINGS);
        }
        cluster.secure();
        cluster.start(settings);
        cluster.awaitRejoin();
    }

    /** Call it while the backlogs stand: the first segment can then be gone only if compaction has copied them. */
    private void checkCoverage(MixedLoad load) {
        assertTrue(
                machines.stream().anyMatch(machine -> machine.disk().status().droppedBytes() > 0),
                "no unflushed write was dropped");
        for (Machine machine : machines) {
            Path first = machine.node().data.resolve("journal").resolve(SegmentHeader.fileName(0));
            load.await(machine + " has dropped its first segment", () -> !Files.exists(first));
        }
    }

    private void checkJournals() throws IOException, InterruptedException {
        if (cluster.isReplicated()) {
            NodeJournalChecks.stopAndCompare(cluster);
            return;
        }
        cluster.leader().terminate();
        CliResult verify = NodeJournalChecks.verify(cluster.leader());
        assertEquals(0, verify.exitCode(), () -> "journal is damaged: " + verify);
        cluster.checkLogs();
    }

    /** Copies the files out of the disks, which end with this process. */
    private void keepData() throws InterruptedException {
        for (Machine machine : machines) {
            try {
                machine.disk().heal();
                SystemCommands.copyTree(machine.node().data, directory.resolve("data" + machine.node().number));
            } catch (IOException | RuntimeException e) {
                LOGGER.warn("data is not kept completely: machine={} cause={}", machine, e.toString());
            }
        }
    }
}
