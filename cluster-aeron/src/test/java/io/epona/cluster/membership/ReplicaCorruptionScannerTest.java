package io.epona.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.ClusterSettings;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.raft.RaftStatus;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.SegmentJournal;
import io.epona.journal.job.JobRetry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaCorruptionScannerTest implements DurabilityListener {
    private long nowNs;

    @Override
    public void onDurable(long position) {
        // The journal stays empty.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    @Test
    void shouldReportUnreadableFilesUntilAPassSucceeds(@TempDir Path root) throws Exception {
        Path cluster = Files.createDirectory(root.resolve("cluster"));
        Path journal = root.resolve("journal");
        JournalConfig config =
                JournalConfig.builder(journal).segmentLength(64 * 1024).build();
        SegmentJournal.open(config, _ -> {}, this).close();
        NodeSettings settings = new NodeSettings(
                0,
                List.of(new MemberEndpoints("127.0.0.1", 7670)),
                cluster,
                ClusterSettings.MIN_LOG_LENGTH,
                1_000,
                0,
                "",
                null,
                false);
        RaftStatus status = new RaftStatus(Role.FOLLOWER, 0, 1, null, new TreeMap<>(), 0, List.of(), "");
        ReplicaCorruptionScanner scanner = new ReplicaCorruptionScanner(
                settings,
                new NodeDataDirectories(0, cluster, journal),
                () -> Optional.of(status),
                Long.MAX_VALUE,
                () -> nowNs);
        Path away = Files.move(journal, root.resolve("away"));

        runFor(scanner, 3 * JobRetry.LASTING_MS);
        assertTrue(scanner.failures().startsWith("node scrub ("), scanner::failures);
        Files.move(away, journal);
        runFor(scanner, 2 * JobRetry.MAX_PAUSE_MS);

        assertEquals("", scanner.failures());
        assertEquals(Optional.empty(), scanner.damage());
    }

    private void runFor(ReplicaCorruptionScanner scanner, long durationMs) {
        long endNs = nowNs + TimeUnit.MILLISECONDS.toNanos(durationMs);
        while (nowNs < endNs) {
            nowNs += scanner.doWork();
        }
    }
}
