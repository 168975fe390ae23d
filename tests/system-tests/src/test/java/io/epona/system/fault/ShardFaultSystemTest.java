package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.SupervisorState;
import io.epona.server.cli.CliProcess;
import io.epona.server.shell.BrokerReports;
import io.epona.system.model.ModelBroker;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import io.epona.testing.production.SmallDisk;
import jakarta.jms.JMSException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cluster fault test with Raft groups as shards. Clients enter through each, and their ledgers' queues are
 * partitioned. Each step injects a fault into all groups at once, while these queues move. The system properties are in
 * docs/internals/fault-tests.md.
 */
@Full
class ShardFaultSystemTest {
    private static final int KEY_COUNT = 8;
    private static final int MAX_FAULT_DELAY_MS = 500;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String LEDGER_QUEUES = "queue://*.ledger.#";
    private static final List<Integer> BOTH = List.of(0, 1);
    private static final MoveOptions MOVE =
            new MoveOptions(Duration.ofSeconds(90), false, line -> FaultLogClock.print("  move: " + line));

    /** The faults that need no namespaces. A released client cannot use partitioned queues. */
    private static final List<String> KINDS =
            List.of("kill", "terminate", "pause", "left-behind", "torn-write", "wiped-disk");

    private final FaultSettings settings = FaultSettings.ofSystem();
    private final Random random = new Random(settings.seed());
    private final List<FaultTestCluster> groups = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @DisabledIf(value = "isLong", disabledReason = "the run with two Raft groups replaces it")
    void shouldLoseNothingWhenARaftGroupJoinsASingleBroker() throws Exception {
        Path data = directory.resolve("shard0");
        int port = Ports.next();
        List<String> lines = new ArrayList<>(ProductionConditions.configLines());
        lines.addAll(List.of("port=" + port, "http.port=-1", "journal.segmentLength=1048576"));
        Path config = Files.write(directory.resolve("shard0.conf"), lines);
        try (ProcessCluster second = start(1);
                SmallDisk disk = SmallDisk.mount(data, ProductionConditions.DISK_SIZE);
                CliProcess first =
                        CliProcess.startOn(disk, "run", "--config", config.toString(), "--data", data.toString())) {
            first.awaitReady();
            run(ModelBroker.uri(List.of(port)), Map.of(1, second));
        }
    }

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void shouldLoseNothingWithTwoRaftGroups() throws Exception {
        try (ProcessCluster first = start(0);
                ProcessCluster second = start(1)) {
            run(first.uri(), new TreeMap<>(Map.of(0, first, 1, second)));
        }
    }

    private boolean isLong() {
        return settings.minutes() > 0 || settings.faultCount() > 0;
    }

    /** @param clusters by shard number */
    private void run(String firstUri, Map<Integer, ProcessCluster> clusters) throws Exception {
        FaultLogClock.print("rerun with -Depona.seed=" + settings.seed() + "; logs and data are in " + directory);
        clusters.values().forEach(ProcessCluster::awaitRejoin);
        try (EponaAdmin admin =
                EponaAdmin.connect(LoopbackTls.secure(firstUri), Login.OPERATOR.user(), Login.PASSWORD)) {
            admin.shards()
                    .add(
                            EponaUri.parse(LoopbackTls.secure(clusters.get(1).uri()))
                                    .address(),
                            MOVE);
            admin.shards().move(LEDGER_QUEUES, BOTH, false, MOVE);
            admin.shards().move("queue://shard1.own.#", List.of(1), false, MOVE);
            for (int shard : clusters.keySet()) {
                groups.add(new FaultTestCluster(
                        clusters.get(shard),
                        directory,
                        settings.heartbeatTimeoutMs(),
                        "shard" + shard + ".",
                        KEY_COUNT));
            }
            injectFaults(admin);
            checkLedgers(admin);
        } finally {
            threads.shutdownNow();
            groups.forEach(FaultTestCluster::closeClients);
        }
        for (ProcessCluster cluster : clusters.values()) {
            NodeJournalChecks.stopAndCompare(cluster);
        }
    }

    private ProcessCluster start(int shard) throws Exception {
        ProcessCluster cluster = new ProcessCluster(Files.createDirectory(directory.resolve("shard" + shard)), false);
        cluster.secure();
        cluster.start(settings.heartbeatTimeoutMs(), true);
        return cluster;
    }

    /** The queues alternate between one shard and both. */
    private void injectFaults(EponaAdmin admin) throws Exception {
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(settings.minutes());
        int step = 0;
        do {
            List<Integer> targets = step % 2 == 0 ? List.of(random.nextInt(2)) : BOTH;
            FaultLogClock.print("step " + step + ": moveTo=" + targets);
            List<Callable<Object>> tasks = new ArrayList<>();
            for (FaultTestCluster group : groups) {
                FaultInjector injector =
                        new FaultInjector(group, List.of(drawFault()), new Random(random.nextLong()), new FaultTable());
                int delayMs = random.nextInt(MAX_FAULT_DELAY_MS);
                tasks.add(() -> {
                    group.cluster.hold(delayMs);
                    return injector.injectNext();
                });
            }
            tasks.add(() -> move(admin, targets));
            for (Future<Object> task : threads.invokeAll(tasks)) {
                task.get();
            }
        } while (++step < settings.faultCount() || System.nanoTime() - endNs < 0);
    }

    private Fault drawFault() {
        if (settings.kinds().isEmpty()) {
            return ProcessFaults.KILL_LEADER;
        }
        List<Fault> faults = (settings.kinds().contains(FaultSettings.ALL) ? KINDS : settings.kinds())
                .stream().flatMap(kind -> FaultPlan.matching(kind).stream()).toList();
        return faults.get(random.nextInt(faults.size()));
    }

    /** A move fails while a shard is unreachable, and is repeated as an operator would. */
    private static Object move(EponaAdmin admin, List<Integer> targets) throws Exception {
        long deadlineNs = System.nanoTime() + MOVE.timeout().toNanos();
        while (true) {
            try {
                admin.shards().move(LEDGER_QUEUES, targets, false, MOVE);
                return null;
            } catch (JMSException e) {
                if (!ErrorCode.SHARD_UNAVAILABLE.label().equals(e.getErrorCode())
                        || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    private void checkLedgers(EponaAdmin admin) throws Exception {
        for (FaultTestCluster group : groups) {
            FaultLogClock.print("ledger balances: confirmed=" + group.finishLoad());
        }
        for (ShardStatus.Shard shard : admin.shards().status().shards()) {
            assertTrue(shard.isReachable() && shard.inDoubt() == 0, shard::toString);
        }
        for (FaultTestCluster group : groups) {
            group.cluster.await("the leaders' supervisors are connected", () -> areSupervised(admin));
            NodeJournalChecks.awaitReplication(group.cluster, group.traffic);
        }
    }

    private static boolean areSupervised(EponaAdmin admin) {
        try {
            List<ShardRow> rows = new ArrayList<>();
            for (int shard : BOTH) {
                rows.addAll(BrokerReports.list(admin.shards(), shard, ReportType.SHARD));
            }
            return rows.stream()
                    .allMatch(row -> SupervisorState.parse(row.supervisor()).isConnected());
        } catch (JMSException e) {
            throw new AssertionError("shards cannot be read", e);
        }
    }
}
