package io.epona.system.model;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import io.epona.server.cli.JournalFiles;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.scenario.ModelTestRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The model-based test with an export and an import into a new directory in place of each restart. Clients resume as
 * after a restart, so whatever the broker had stored must be in the export. The import's own export must be the same
 * again.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
@Full
class ExportModelSystemTest {
    private static final int SEED_COUNT = 2;
    private static final int OPERATIONS = 150;
    private static final int SHRINK_TRIALS = 4;

    private final AtomicInteger transferCount = new AtomicInteger();

    @TestFactory
    Stream<DynamicTest> shouldMatchTheModel(@TempDir Path directory) {
        Set<ModelTestFeature> features = EnumSet.copyOf(ProcessDriver.FEATURES);
        // An export has no duplicate windows, as the manual says, and the model keeps them across a restart.
        features.remove(ModelTestFeature.DUPLICATE_IDS);
        Stream<DynamicTest> seeds = new ModelTestRunner(
                        setup -> new ProcessDriver(
                                new ProcessBroker(
                                        setup,
                                        JmsCall.get(() -> Files.createTempDirectory(directory, "run")),
                                        this::transfer),
                                setup.isCompressing()),
                        features,
                        OPERATIONS,
                        SHRINK_TRIALS)
                .seedTests(1, SEED_COUNT);

        return SeedTests.withCoverage(
                seeds, () -> assertTrue(transferCount.get() > 0, "no run has restarted the broker"));
    }

    /** Replaces a data directory with the import of its export. */
    private void transfer(Path data) {
        transferCount.incrementAndGet();
        CliResult export = CliResult.run("", "journal", "export", data.toString(), "--history");
        ModelViolation.unless(export.exitCode() == 0, "export fails", export.err()::toString);
        Path scratch = JmsCall.get(() -> Files.createTempDirectory(data.getParent(), "transfer"));
        JmsCall.run(() -> Files.move(data, scratch.resolve("exported")));
        Path target = scratch.resolve("imported");
        CliResult imported = CliResult.run(String.join("\n", export.out()), "journal", "import", target.toString());
        ModelViolation.unless(imported.exitCode() == 0, "import fails", imported::toString);
        requireSameExport(export.out(), target);
        // An import writes segments of the default size. The broker would never fill one, and so never compact.
        assertDoesNotThrow(() -> new JournalFiles(target).inSmallSegments(data));
    }

    private static void requireSameExport(List<String> exported, Path imported) {
        List<String> first = comparable(exported);
        List<String> second = comparable(CliResult.run("", "journal", "export", imported.toString(), "--history")
                .out());
        ModelViolation.unless(
                first.equals(second),
                "import differs from its export",
                () -> "lost=" + without(first, second) + " added=" + without(second, first));
    }

    /** A due time is exported only while it lies ahead, and the clock runs between two exports. */
    private static List<String> comparable(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceAll(",\"dueTime\":\\d+", ""))
                .sorted()
                .toList();
    }

    private static List<String> without(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line)).toList();
    }
}
