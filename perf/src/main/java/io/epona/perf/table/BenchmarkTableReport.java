package io.epona.perf.table;

import io.epona.perf.report.BenchmarkTextTable;
import java.util.List;

/** Renders the benchmark table: one line per goal and peer, with medians, ranges, the ratio and the verdict. */
final class BenchmarkTableReport {
    private BenchmarkTableReport() {}

    static String markdown(List<BenchmarkRowResult> outcomes, BenchmarkTableSettings settings) {
        BenchmarkTextTable table =
                new BenchmarkTextTable("row", "work", "figure", "own", "beside", "theirs", "measure", "goal", "");
        StringBuilder marks = new StringBuilder();
        for (BenchmarkRowResult outcome : outcomes) {
            for (PerformanceGoal goal : outcome.row().goals()) {
                addLines(table, outcome, goal);
            }
            for (String contender : outcome.contenders()) {
                String mark = outcome.marks(contender);
                if (!mark.isEmpty()) {
                    marks.append("- row ")
                            .append(outcome.row().id())
                            .append(", ")
                            .append(contender)
                            .append(": runs not to be quoted: ")
                            .append(mark)
                            .append('\n');
                }
            }
        }
        String method = "Medians of " + settings.rounds()
                + " alternating runs per provider, with minimum and maximum in parentheses; " + settings.durationS()
                + " s after " + settings.warmupS() + " s of warm-up each.\n";
        return table.markdown() + "\n" + method + (marks.isEmpty() ? "" : "\n" + marks);
    }

    private static void addLines(BenchmarkTextTable table, BenchmarkRowResult outcome, PerformanceGoal goal) {
        List<String> contenders = outcome.contenders();
        boolean isVariant = !outcome.row().variants().isEmpty();
        String first = contenders.get(0);
        String alone =
                switch (goal.kind()) {
                    case AT_MOST -> "-";
                    case SYNC_AND_ROUND_TRIP, ROUND_TRIP -> "limit";
                    case RATIO_AT_MOST, RATIO_AT_LEAST -> contenders.size() == 1 ? "nobody" : "";
                };
        if (!alone.isEmpty()) {
            add(table, outcome, goal, List.of(first, alone));
            return;
        }
        for (String other : contenders.subList(1, contenders.size())) {
            // With variants, the first contender is the baseline. Otherwise it is Epona.
            add(table, outcome, goal, isVariant ? List.of(other, first) : List.of(first, other));
        }
    }

    private static void add(
            BenchmarkTextTable table, BenchmarkRowResult outcome, PerformanceGoal goal, List<String> pair) {
        String own = pair.get(0);
        String peer = pair.get(1);
        MedianAndRange mine = outcome.spread(own, goal.figure());
        MedianAndRange theirs =
                goal.kind().isLimit() ? outcome.limit(goal.kind()) : outcome.spread(peer, goal.figure());
        double measure = goal.measure(mine.median(), theirs.median());
        boolean isSure = outcome.marks(own).isEmpty() && outcome.marks(peer).isEmpty();
        table.add(List.of(
                outcome.row().id(),
                outcome.row().variants().isEmpty()
                        ? outcome.row().work()
                        : outcome.row().work() + ": " + own,
                goal.figure(),
                mine.text(goal.figure()),
                peer,
                theirs.text(goal.figure()),
                goal.text(measure),
                goal.text(),
                verdict(goal, measure, isSure)));
    }

    private static String verdict(PerformanceGoal goal, double measure, boolean isSure) {
        if (Double.isNaN(measure)) {
            return "no figure";
        }
        String verdict = goal.isReached(measure) ? "reached" : "missed";
        return isSure ? verdict : verdict + ", not to be quoted";
    }
}
