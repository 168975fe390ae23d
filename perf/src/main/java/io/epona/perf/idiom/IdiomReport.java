package io.epona.perf.idiom;

import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The tables of rates and CPU times, with the first provider's lead over each of the others. Not thread-safe. */
public final class IdiomReport {
    private final List<String> providers;
    private final TextTable table;
    private final TextTable cpuTable;
    private final Map<String, Object> figures = new LinkedHashMap<>();
    private final StringBuilder problems = new StringBuilder();
    private boolean hasFailures;
    private boolean hasCpuTimes;

    /** @param providers the names of the columns */
    public IdiomReport(List<String> providers) {
        this.providers = List.copyOf(providers);
        List<String> heads = new ArrayList<>(List.of("per second", providers.getFirst()));
        providers.stream().skip(1).forEach(peer -> heads.addAll(List.of(peer, "lead")));
        table = new TextTable(heads.toArray(String[]::new));
        heads.set(0, "broker CPU, µs");
        cpuTable = new TextTable(heads.toArray(String[]::new));
    }

    /** Adds a result for each provider, and returns the row as a line of text. */
    public String add(IdiomRow row, List<IdiomResult> results) {
        List<String> cells = new ArrayList<>(List.of(row.id()));
        List<String> cpuCells = new ArrayList<>(cells);
        double firstCpuUs = results.getFirst().cpuSpread().median();
        double first = results.getFirst().spread().median();
        for (int i = 0; i < results.size(); i++) {
            IdiomResult result = results.get(i);
            cells.add(result.text());
            cpuCells.add(result.cpuSpread().text("µs"));
            if (i > 0) {
                cells.add(NumberFormat.ratio(first / result.spread().median()));
                cpuCells.add(NumberFormat.ratio(result.cpuSpread().median() / firstCpuUs));
            }
            if (!result.problem().isEmpty()) {
                problems.append(row.id() + " on " + providers.get(i) + ": " + result.problem() + "\n");
            }
            hasFailures |= result.status() == IdiomResult.Status.FAILED;
        }
        table.add(cells);
        cpuTable.add(cpuCells);
        hasCpuTimes |= !Double.isNaN(firstCpuUs);
        figures.put(row.id(), results.stream().map(IdiomResult::toMap).toList());
        return String.join("  ", cells);
    }

    public boolean hasFailures() {
        return hasFailures;
    }

    /** The tables, and a line for each problem. */
    public String text() {
        return table.text() + (hasCpuTimes ? "\n" + cpuTable.text() : "") + problems;
    }

    /** The results by row, for the result file. */
    public Map<String, Object> figures() {
        return figures;
    }
}
