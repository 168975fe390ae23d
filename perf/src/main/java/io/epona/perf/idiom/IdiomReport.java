package io.epona.perf.idiom;

import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The table of idioms, with the first provider's lead over each of the others. Not thread-safe. */
public final class IdiomReport {
    private final List<String> providers;
    private final TextTable table;
    private final Map<String, Object> figures = new LinkedHashMap<>();
    private final StringBuilder problems = new StringBuilder();
    private boolean hasFailures;

    /** @param providers the names of the columns */
    public IdiomReport(List<String> providers) {
        this.providers = List.copyOf(providers);
        List<String> heads = new ArrayList<>(List.of("per second", providers.getFirst()));
        providers.stream().skip(1).forEach(peer -> heads.addAll(List.of(peer, "lead")));
        table = new TextTable(heads.toArray(String[]::new));
    }

    /** Adds a result for each provider, and returns the row as a line of text. */
    public String add(IdiomRow row, List<IdiomResult> results) {
        List<String> cells = new ArrayList<>(List.of(row.id()));
        double first = results.getFirst().spread().median();
        for (int i = 0; i < results.size(); i++) {
            IdiomResult result = results.get(i);
            cells.add(result.text());
            if (i > 0) {
                cells.add(NumberFormat.ratio(first / result.spread().median()));
            }
            if (!result.problem().isEmpty()) {
                problems.append(row.id() + " on " + providers.get(i) + ": " + result.problem() + "\n");
            }
            hasFailures |= result.status() == IdiomResult.Status.FAILED;
        }
        table.add(cells);
        figures.put(row.id(), results.stream().map(IdiomResult::toMap).toList());
        return String.join("  ", cells);
    }

    public boolean hasFailures() {
        return hasFailures;
    }

    /** The table, and a line for each problem. */
    public String text() {
        return table.text() + problems;
    }

    /** The results by row, for the result file. */
    public Map<String, Object> figures() {
        return figures;
    }
}
