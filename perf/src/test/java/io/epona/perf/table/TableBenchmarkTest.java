package io.epona.perf.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.result.JsonCodec;
import io.epona.testing.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class TableBenchmarkTest {
    @TempDir
    Path directory;

    private final List<List<String>> commands = new CopyOnWriteArrayList<>();

    /** Each measurement's figures, by provider. A provider's second measurement reports twice as much. */
    private final Map<String, Double> figures = Map.of("epona", 400.0, "peer", 100.0, "other", 300.0);

    private String run(List<String> rows, int rounds, Map<String, Double> rates, String caveat) throws Exception {
        return run(rows, rounds, rates, caveat, false);
    }

    private String run(List<String> rows, int rounds, Map<String, Double> rates, String caveat, boolean isInTurns)
            throws Exception {
        TableSettings settings = new TableSettings(
                rows,
                List.of("peer", "other"),
                rounds,
                new TableSettings.MeasurementLengths(1.0, null, 2),
                isInTurns,
                rates,
                new TableSettings.TablePaths(directory, directory.resolve("out"), null, List.of()),
                false);
        return new TableBenchmark(
                        settings,
                        (arguments, _, _) -> {
                            commands.add(arguments);
                            String provider = arguments.get(arguments.indexOf("--provider") + 1);
                            long earlier = commands.stream()
                                    .filter(command -> command.equals(arguments))
                                    .count();
                            double value = figures.get(provider) * earlier;
                            return new MeasuredFigures(
                                    Map.of(
                                            "received/s", value,
                                            "sent/s", value,
                                            "send p99, ms", value,
                                            "end to end p50, ms", value,
                                            "end to end p99.9, ms", value,
                                            "heap per queue, bytes", value),
                                    caveat);
                        },
                        _ -> {},
                        () -> new PerformanceGoal.LatencyFloor(0.1, 200))
                .run();
    }

    private static String line(String table, String... words) {
        return table.lines()
                .filter(line -> List.of(words).stream().allMatch(line::contains))
                .findFirst()
                .orElseThrow(() -> new AssertionError(table));
    }

    @Test
    void shouldCompareMediansOfAllPeers() throws Exception {
        String table = run(List.of("2"), 3, Map.of(), "");

        assertTrue(line(table, "| peer |").contains("800 (400 to 1,200)"), table);
        assertTrue(line(table, "| peer |").contains("| 4.00 x | >= 3 x | reached |"), table);
        assertTrue(line(table, "| other |").contains("| 1.33 x | >= 3 x | missed |"), table);
    }

    @Test
    void shouldRotateTheOrderInEachRound() throws Exception {
        run(List.of("2"), 2, Map.of(), "");

        assertEquals(
                List.of("epona", "peer", "other", "other", "peer", "epona"),
                commands.stream().map(command -> command.get(2)).toList());
    }

    @Test
    void shouldComputeRatesFromActiveTimeWhenContendersAlternate() throws Exception {
        String table = run(List.of("2", "6"), 1, Map.of("6", 1.0), "", true);

        assertTrue(line(table, "| 2 |", "| peer |").contains("| 1,200 | peer | 300 | 4.00 x |"), table);
        assertTrue(line(table, "| 6 |", "p50", "| peer |").contains("| 400 | peer | 100 | 4.00 x |"), table);
        assertEquals(
                List.of("6.0", "6.0", "6.0", "2.0", "2.0", "2.0"),
                commands.stream()
                        .map(command -> command.get(command.indexOf("--duration") + 1))
                        .toList());
    }

    @Test
    void shouldOmitLatenciesDominatedByWaitingForATurn() throws Exception {
        assertTrue(line(run(List.of("1"), 1, Map.of(), "", true), "send p99", "| peer |")
                .contains("4.00 x"));
        assertTrue(line(run(List.of("3"), 1, Map.of(), "", true), "send p99", "| peer |")
                .contains("no figure"));
        assertTrue(line(run(List.of("3"), 1, Map.of(), "", false), "send p99", "| peer |")
                .contains("4.00 x"));
    }

    @Test
    void shouldTakeHalfOfTheFirstPeersRate() throws Exception {
        run(List.of("5"), 1, Map.of(), "");

        assertTrue(
                commands.getFirst().contains("peer") && !commands.getFirst().contains("--rate"), commands.toString());
        assertTrue(
                commands.subList(1, 4).stream()
                        .allMatch(command -> String.join(" ", command).endsWith("--rate 50")),
                commands.toString());
    }

    @Test
    void shouldTakeAGivenRate() throws Exception {
        run(List.of("6"), 1, Map.of("6", 123.0), "");

        assertEquals(3, commands.size());
        assertTrue(
                commands.stream().allMatch(command -> String.join(" ", command).endsWith("--rate 123")),
                commands.toString());
    }

    @Test
    void shouldCompareManyQueuesWithOne() throws Exception {
        String table = run(List.of("9-rate"), 1, Map.of(), "");

        assertEquals(3, commands.size());
        assertTrue(line(table, "epona, 50000 queues", "sent/s").contains("| epona, 1 queue | 400 | 1.00 x |"), table);
    }

    @Test
    void shouldCompareWithTheLimitsOfTheMachine() throws Exception {
        String table = run(List.of("5", "9-heap"), 1, Map.of("5", 1.0), "");

        assertTrue(line(table, "<= 3 x round trip").contains("| limit | 200 | 2.00 x |"), table);
        assertTrue(line(table, "<= 2048").contains("| 400 | <= 2048 | reached |"), table);
    }

    @Test
    void shouldNotQuoteFlaggedMeasurements() throws Exception {
        String table = run(List.of("4"), 2, Map.of(), "MISSED RATE");

        assertTrue(line(table, "| peer |").contains("reached, not to be quoted"), table);
        assertTrue(table.contains("- row 4, epona: runs not to be quoted: 2 of 2: MISSED RATE"), table);
    }

    @Test
    void shouldNotReachAGoalWithoutAMeasuredMessage() {
        assertEquals(Double.NaN, PerformanceGoal.ratioAtMost("send p99, ms", 1).measure(0, 5));
        assertEquals(Double.NaN, PerformanceGoal.ratioAtLeast("received/s", 1).measure(5, 0));
    }

    @Test
    void shouldStoreTheTable() throws Exception {
        String table = run(List.of("4"), 1, Map.of(), "");

        assertEquals(table, Files.readString(directory.resolve("out/table.md")));
        assertEquals(
                "epona-perf-table/1",
                JsonCodec.readFile(directory.resolve("out/table.json")).get("format"));
    }

    @Test
    void shouldListTheAvailableRows() {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> run(List.of("99"), 1, Map.of(), ""));

        assertTrue(e.getMessage().contains("row=99 known=1,2,3,4,5,6,7-10,7-100"), e.getMessage());
        assertEquals(2, TableDefinition.selected(List.of("7")).size());
        assertEquals(1, TableDefinition.selected(List.of("1")).size());
        assertEquals(44, TableDefinition.selected(List.of()).size());
        assertEquals(8, TableDefinition.selected(List.of("20", "21")).size());
    }

    @Test
    void shouldComputeTheMedianOfAnEvenNumberOfMeasurements() {
        List<MeasuredFigures> samples = List.of(
                new MeasuredFigures(Map.of("x", 4.0), ""),
                new MeasuredFigures(Map.of("x", 1.0), ""),
                MeasuredFigures.failed("no result"));

        assertEquals(new MedianAndRange(2.5, 1, 4, 2), MedianAndRange.of(samples, "x"));
        assertEquals("-", MedianAndRange.of(samples, "y").text("y"));
    }
}
