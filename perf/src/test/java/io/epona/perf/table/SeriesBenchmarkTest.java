package io.epona.perf.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.result.SampleResults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeriesBenchmarkTest {
    @TempDir
    Path directory;

    /** The provider and the number of steps of each command that ran. */
    private final List<String> commands = new ArrayList<>();

    private String broken = "";
    private List<Path> baselines = List.of();

    private String run(List<String> peers, double durationS, boolean isResumed, String... rows) throws Exception {
        commands.clear();
        TableSettings settings = new TableSettings(
                List.of(rows),
                peers,
                1,
                new TableSettings.MeasurementLengths(null, null, durationS),
                false,
                Map.of(),
                new TableSettings.TablePaths(directory, directory, null, baselines),
                isResumed);
        return new TableBenchmark(settings, (arguments, _, _) -> fakeMeasurement(arguments), _ -> {}, null).run();
    }

    private MeasuredFigures fakeMeasurement(List<String> arguments) throws IOException {
        String provider = arguments.get(2);
        List<String> steps =
                arguments.stream().filter(word -> word.startsWith("row")).toList();
        int checkout = arguments.indexOf("--epona");
        commands.add(provider + ":" + steps.size() + (checkout < 0 ? "" : ":" + arguments.get(checkout + 1)));
        if (arguments.get(0).equals("run")) {
            return MeasuredFigures.of(SampleResults.of(provider, 7_000, 2_000_000));
        }
        for (String step : provider.equals(broken) ? List.<String>of() : steps) {
            SampleResults.of(provider, provider.equals("epona") ? 3_000 : 1_000, 2_000_000)
                    .writeTo(directory.resolve(step.split("=")[0] + ".json"));
        }
        return MeasuredFigures.failed("FAILED: no broker");
    }

    @Test
    void shouldRunEachProviderOnOneBrokerAndPlotTheCurve() throws Exception {
        String table = run(null, 5, false, "13", "14-50");

        assertEquals(List.of("epona:10", "kafka:10", "rabbitmq-quorum:10", "rocketmq:10"), commands);
        assertTrue(table.contains("| received/s | 3,000 | kafka | 1,000 | 3.00 x | >= 1 x | reached |"), table);
        assertTrue(
                table.contains(
                        "| 13-100b | rocketmq | fsync | 1,000 | 1,000 | 2.00 | 2.00 | 2.00 | 2.00 | 2.50 | 1.50 | 7, not steady |"),
                table);
        assertEquals(
                20,
                Files.readString(directory.resolve("latency-throughput.svg"))
                        .lines()
                        .filter(line -> line.startsWith("<circle"))
                        .count());
    }

    @Test
    void shouldResumeWithOnlyTheMissingAndFailedMeasurements() throws Exception {
        broken = "rocketmq";
        String failed = run(List.of("kafka", "rocketmq"), 5, false, "2", "13-100b");
        assertTrue(failed.contains("row 13-100b, rocketmq: runs not to be quoted: 1 of 1: FAILED: no broker"), failed);
        broken = "";

        String table = run(List.of("kafka", "rocketmq"), 5, true, "2", "13");

        assertEquals(List.of("epona:4", "kafka:4", "rocketmq:5"), commands);
        assertEquals(table, run(List.of("kafka", "rocketmq"), 5, true, "2", "13"));
        assertEquals(List.of(), commands);
    }

    @Test
    void shouldRepeatMeasurementsUnlessResumedWithTheSameOptions() throws Exception {
        run(List.of(), 5, false, "2", "13-100b");

        run(List.of(), 5, false, "2", "13-100b");
        assertEquals(List.of("epona:0", "epona:1"), commands);
        run(List.of(), 6, true, "2", "13-100b");
        assertEquals(List.of("epona:0", "epona:1"), commands);
    }

    @Test
    void shouldRunEachBaselineWithThePresetOfTheRow() throws Exception {
        Path old = directory.resolve("old");
        baselines = List.of(old);

        String table = run(List.of("kafka-nosync"), 5, false, "21", "16-100b");

        assertEquals(
                List.of(
                        "epona-cluster:1",
                        "epona-cluster:1:" + old,
                        "epona-os:4",
                        "kafka-nosync:4",
                        "epona-os:4:" + old),
                commands);
        assertTrue(table.contains("| 1,000 | epona-os@old | 1,000 | 1.00 x | - | baseline |"), table);
    }

    @Test
    void shouldRefuseBaselinesWithTheSameName() {
        baselines = List.of(directory.resolve("a/old"), directory.resolve("b/old"));

        assertThrows(IllegalArgumentException.class, () -> run(List.of(), 5, false, "21"));
    }

    @Test
    void shouldNameOnlyKnownProviders() throws Exception {
        for (TableRow row : Stream.concat(SeriesRows.standard().stream(), SeriesRows.optional().stream())
                .toList()) {
            for (String provider : row.providers()) {
                assertEquals(provider, PresetRegistry.named(provider).name());
            }
        }
    }
}
