package io.epona.perf.table;

import io.epona.perf.report.LatencyThroughputPlot;
import io.epona.perf.report.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders the benchmark table: one line per goal and peer, with medians, ranges, the ratio and the verdict; then one
 * line per row and contender, with its durability and main figures.
 */
final class TableReport {
    private static final String RECEIVED = "received/s";
    private static final List<String> MAIN_FIGURES = List.of(
            "sent/s",
            RECEIVED,
            "send p50, ms",
            "end to end p50, ms",
            SeriesRows.P99,
            "end to end p99.9, ms",
            "broker CPU per message, µs",
            "client CPU per message, µs");

    private TableReport() {}

    static String markdown(List<RowResult> outcomes, TableSettings settings) {
        TextTable table = new TextTable("row", "work", "figure", "own", "beside", "theirs", "measure", "goal", "");
        StringBuilder caveats = new StringBuilder();
        for (RowResult result : outcomes) {
            for (PerformanceGoal goal : result.row().goals()) {
                addLines(table, result, goal);
            }
            for (String contender : result.contenders()) {
                String caveat = result.caveats(contender);
                if (!caveat.isEmpty()) {
                    caveats.append("- row ")
                            .append(result.row().id())
                            .append(", ")
                            .append(contender)
                            .append(": runs not to be quoted: ")
                            .append(caveat)
                            .append('\n');
                }
            }
        }
        String method = "Medians of " + settings.rounds()
                + " alternating runs per provider, with minimum and maximum in parentheses; "
                + settings.times().durationS() + " s after "
                + (settings.times().isFixed()
                        ? settings.times().warmupS() + " s of warm-up each.\n"
                        : "a warm-up until the rate was steady.\n");
        return table.markdown() + "\n" + method + (caveats.isEmpty() ? "" : "\n" + caveats) + details(outcomes);
    }

    private static String details(List<RowResult> outcomes) {
        TextTable table = new TextTable(
                Stream.of(List.of("row", "provider", "durable when confirmed"), MAIN_FIGURES, List.of("warm-up, s"))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
        Set<String> providers = new LinkedHashSet<>();
        for (RowResult result : outcomes) {
            for (String contender : result.contenders()) {
                String durability = result.condition(contender, MeasuredFigures.MeasurementConditions::durability);
                if (durability.isEmpty()) {
                    continue;
                }
                String name = contender + (result.caveats(contender).isEmpty() ? "" : " (not to be quoted)");
                List<String> cells = new ArrayList<>(List.of(result.row().id(), name, durability));
                for (String figure : MAIN_FIGURES) {
                    MedianAndRange spread = result.spread(contender, figure);
                    cells.add(spread.max() > 0 ? spread.text(figure) : "-");
                }
                cells.add(result.condition(contender, MeasuredFigures.MeasurementConditions::warmUp));
                table.add(cells);
                if (result.row().variants().isEmpty()) {
                    providers.add("- `" + contender + "`: "
                            + result.condition(contender, MeasuredFigures.MeasurementConditions::provider) + "\n");
                }
            }
        }
        boolean hasMeasurements =
                outcomes.stream().anyMatch(result -> result.row().command().equals(TableRow.RUN));
        return hasMeasurements ? "\n" + table.markdown() + "\n" + String.join("", providers) : "";
    }

    /** The plot of latency against throughput as SVG; empty if no measurement of its row may be quoted. */
    static Optional<String> latencyCurve(List<RowResult> outcomes) {
        Map<String, List<LatencyThroughputPlot.PlotPoint>> lines = new LinkedHashMap<>();
        for (RowResult result : outcomes) {
            for (String contender : result.contenders()) {
                double ratePerS = result.spread(contender, RECEIVED).median();
                double latencyMs = result.spread(contender, SeriesRows.P99).median();
                if (result.row().number().equals(SeriesRows.CURVE)
                        && result.caveats(contender).isEmpty()
                        && ratePerS > 0
                        && latencyMs > 0) {
                    lines.computeIfAbsent(contender, _ -> new ArrayList<>())
                            .add(new LatencyThroughputPlot.PlotPoint(ratePerS, latencyMs));
                }
            }
        }
        return lines.isEmpty()
                ? Optional.empty()
                : Optional.of(LatencyThroughputPlot.svg(
                        "1 KiB messages, fsynced before they are confirmed; one producer, one consumer",
                        SeriesRows.P99,
                        lines));
    }

    /** A progress line with the figures of one measurement. */
    static String progress(TableRow row, String contender, int round, MeasuredFigures measurement) {
        Stream<String> figures = row.goals().isEmpty()
                ? Stream.of(RECEIVED, SeriesRows.P99)
                : row.goals().stream().map(PerformanceGoal::figure).distinct();
        String values = figures.map(figure -> figure + " "
                        + MedianAndRange.of(List.of(measurement), figure).text(figure) + "  ")
                .collect(Collectors.joining());
        return ("row " + row.id() + " round " + round + " " + contender + ": " + values + measurement.caveat()).strip();
    }

    private static void addLines(TextTable table, RowResult result, PerformanceGoal goal) {
        List<String> contenders = result.contenders();
        boolean isVariant = !result.row().variants().isEmpty();
        String first = contenders.getFirst();
        String alone = switch (goal.kind()) {
            case AT_MOST -> "-";
            case SYNC_AND_ROUND_TRIP, ROUND_TRIP -> "limit";
            case RATIO_AT_MOST, RATIO_AT_LEAST -> contenders.size() == 1 ? "nobody" : "";
        };
        if (!alone.isEmpty()) {
            add(table, result, goal, List.of(first, alone));
            return;
        }
        for (String other : contenders.subList(1, contenders.size())) {
            // With variants, the first contender is the baseline. Otherwise it is Epona.
            add(table, result, goal, isVariant ? List.of(other, first) : List.of(first, other));
        }
    }

    private static void add(TextTable table, RowResult result, PerformanceGoal goal, List<String> pair) {
        String own = pair.get(0);
        String peer = pair.get(1);
        MedianAndRange mine = result.spread(own, goal.figure());
        MedianAndRange theirs = goal.kind().isLimit() ? result.limit(goal.kind()) : result.spread(peer, goal.figure());
        double measure = goal.measure(mine.median(), theirs.median());
        boolean isSure = result.caveats(own).isEmpty() && result.caveats(peer).isEmpty();
        boolean hasGoal = !TableSettings.isBaseline(peer);
        table.add(List.of(
                result.row().id(),
                result.row().variants().isEmpty()
                        ? result.row().work()
                        : result.row().work() + ": " + own,
                goal.figure(),
                mine.text(goal.figure()),
                peer,
                theirs.text(goal.figure()),
                goal.text(measure),
                hasGoal ? goal.text() : "-",
                hasGoal ? verdict(goal, measure, isSure) : isSure ? "baseline" : "baseline, not to be quoted"));
    }

    private static String verdict(PerformanceGoal goal, double measure, boolean isSure) {
        if (Double.isNaN(measure)) {
            return "no figure";
        }
        String verdict = goal.isReached(measure) ? "reached" : "missed";
        return isSure ? verdict : verdict + ", not to be quoted";
    }
}
