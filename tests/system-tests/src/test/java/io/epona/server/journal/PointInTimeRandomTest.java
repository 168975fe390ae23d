package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * A restore to a time equals the primary's export at that time, across compaction and restarts, for at least
 * {@code site.historyMs}.
 */
@Extended
class PointInTimeRandomTest {
    private static final int ROUNDS = 3;

    @TempDir
    private Path root;

    private record Point(Instant time, List<String> contents) {}

    @TestFactory
    Stream<DynamicTest> shouldRestoreThePrimarysStateAtATime() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, 1)), this::check);
    }

    /** With an even seed, the history ends during the trial. */
    private void check(long seed) throws Exception {
        Random random = new Random(seed);
        long historyMs = seed % 2 == 0 ? 1 + random.nextInt(3_000) : 3_600_000;
        List<Point> points = new ArrayList<>();
        try (TwoSites sites = new TwoSites(
                Files.createTempDirectory(root, "sites"), TwoSites.SMALL_SEGMENT, Long.MAX_VALUE, historyMs)) {
            sites.start();
            try (SiteWorkload workload = new SiteWorkload(sites.primary.uri(), random)) {
                for (int round = 0; round < ROUNDS; round++) {
                    workload.run(20);
                    observe(sites, points);
                    workload.commitLarge();
                    TwoSites.Site restarted = round % 2 == 0 ? sites.standby : sites.primary;
                    restarted.stop();
                    restarted.start();
                    compact(sites);
                }
                observe(sites, points);
            }
            sites.primary.stop();
            sites.standby.stop();
            long stoppedMs = InstantSource.system().millis();
            for (Point point : points) {
                restore(sites, point, stoppedMs - point.time().toEpochMilli() >= historyMs);
            }
        }
    }

    /** Expiry and seeks go on in the background, so a time counts only between two equal exports. */
    private static void observe(TwoSites sites, List<Point> points) {
        TwoSites.await(
                () -> {
                    CliResult before = TwoSites.run("journal", "export", sites.primary.data);
                    Instant time = sites.awaitShipped();
                    CliResult after = TwoSites.run("journal", "export", sites.primary.data);
                    return before.exitCode() == 0
                            && after.exitCode() == 0
                            && contents(before).equals(contents(after))
                            && points.add(new Point(time, contents(after)));
                },
                () -> "a stable state");
    }

    /** The queued messages, subscriptions and prepared branches. */
    private static List<String> contents(CliResult export) {
        return export.out().stream()
                .filter(line -> line.matches("\\{(\"destination\"|\"record\":\"(subscription|branch)\").*"))
                .filter(line -> !line.contains("queue://churn") && !line.contains("\"consumed\":true"))
                .toList();
    }

    private static void compact(TwoSites sites) {
        long start = sites.primary.logStart();
        TwoSites.await(
                () -> {
                    sites.churn(10, 30_000);
                    return sites.primary.logStart() > start;
                },
                sites.primary::status);
    }

    private void restore(TwoSites sites, Point point, boolean mayHaveExpired) throws IOException {
        Path data = Files.createTempDirectory(root, "restored");
        CliResult run = TwoSites.run("restore", "--until", point.time(), sites.standby.data, "--data", data);
        if (run.exitCode() == 0) {
            assertFalse(point.contents().isEmpty());
            assertIterableEquals(point.contents(), contents(TwoSites.expect(0, "", "journal", "export", data)));
        } else {
            assertTrue(mayHaveExpired && run.toString().contains("outside the standby's history"), run::toString);
        }
    }
}
