package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of broker processes under load, while compaction drops and recycles segments. */
@Full
class BackupSystemTest {
    /** Several segments of 1 MiB. */
    private static final int TRANSACTIONS_PER_ROUND = 100;

    private static final int HEARTBEAT_TIMEOUT_MS = 2_000;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(90);

    @TempDir
    private Path directory;

    /** A data directory, and the bounds of the number of transactions that it must have. */
    private record Restored(Path data, long atLeast, long atMost) {}

    @Test
    void shouldRestoreEachBackupOfABusyBrokerOverTls() throws Exception {
        Path certificates = directory.resolve("certificates");
        succeed("certificate", "create", "--directory", certificates.toString());
        Path config = Files.write(
                directory.resolve("epona.properties"),
                List.of(
                        "port=0",
                        "host=localhost",
                        "http.port=-1",
                        "journal.segmentLength=1048576",
                        "tls.certificate=" + certificates.resolve("broker.pem")));
        Path data = directory.resolve("data");
        List<Restored> copies = new ArrayList<>();
        try (CliProcess broker = CliProcess.start("run", "--config", config.toString(), "--data", data.toString())) {
            Path authority = certificates.resolve("authority.pem");
            String uri = broker.awaitReady() + "?connectTimeoutMs=60000&tlsTrust=" + authority;
            try (BackupLoad load = new BackupLoad(uri)) {
                for (int round = 0; round < 3; round++) {
                    awaitRound(load);
                    copies.add(backUpAndRestore(uri, load, directory.resolve("restored" + round)));
                }
            }
        }

        assertFalse(Files.exists(data.resolve("journal/0000000000000000.epj")), "compaction has run");
        for (Restored copy : copies) {
            assertServes(copy);
        }
    }

    @Test
    void shouldRestoreAClusterFromABackupTakenAcrossAFailover() throws Exception {
        Restored single;
        try (ProcessCluster cluster = new ProcessCluster(directory.resolve("original"), false)) {
            cluster.start(HEARTBEAT_TIMEOUT_MS, false);
            cluster.awaitRejoin();
            try (BackupLoad load = new BackupLoad(cluster.uri())) {
                awaitRound(load);
                succeed("backup", backup(), "--url", cluster.uri());
                awaitRound(load);
                CompletableFuture<Restored> running = CompletableFuture.supplyAsync(
                        () -> backUpAndRestore(cluster.uri(), load, directory.resolve("during")));
                cluster.leader().kill();
                assertServes(running.join());
                awaitRound(load);
                single = backUpAndRestore(cluster.uri(), load, directory.resolve("single"));
            }
            cluster.checkLogs();
        }
        assertServes(single);

        try (ProcessCluster cluster = new ProcessCluster(directory.resolve("new"), false)) {
            succeed("restore", backup(), "--data", cluster.nodes.get(1).data.toString());
            cluster.start(HEARTBEAT_TIMEOUT_MS, false);
            cluster.awaitRejoin();
            // The messages must have reached the others.
            cluster.nodes.get(1).kill();

            BackupLoad.assertState(cluster.uri(), single.atLeast(), single.atMost());

            CliResult rejected = CliResult.run("", "backup", backup(), "--url", cluster.uri());
            assertTrue(rejected.err().toString().contains("another broker or cluster"), rejected::toString);
            cluster.checkLogs();
        }
    }

    private String backup() {
        return directory.resolve("backup").toString();
    }

    private Restored backUpAndRestore(String uri, BackupLoad load, Path data) {
        long before = load.committed();
        succeed("backup", backup(), "--url", uri);
        // One more may be committed and not yet confirmed.
        long after = load.committed() + 1;
        succeed("restore", backup(), "--data", data.toString());
        return new Restored(data, before, after);
    }

    private static void assertServes(Restored copy) throws Exception {
        try (EponaBroker broker =
                EponaBroker.builder().dataDirectory(copy.data()).port(0).start()) {
            BackupLoad.assertState(broker.uri(), copy.atLeast(), copy.atMost());
        }
    }

    private static void awaitRound(BackupLoad load) {
        long target = load.committed() + TRANSACTIONS_PER_ROUND;
        long startNs = System.nanoTime();
        while (load.committed() < target) {
            assertTrue(System.nanoTime() - startNs < DEADLINE_NS, "load has stalled");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static void succeed(String... arguments) {
        CliResult run = CliResult.run("", arguments);
        assertEquals(0, run.exitCode(), run::toString);
    }
}
