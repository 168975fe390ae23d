package io.epona.perf.table;

import io.epona.perf.report.BenchmarkMetric;
import io.epona.perf.result.BenchmarkJsonCodec;
import io.epona.perf.result.BenchmarkJsonFieldReader;
import io.epona.perf.result.BenchmarkResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The figures of one run: rates per second, latencies in milliseconds, and others in the unit given in their name.
 *
 * @param mark why the figures must not be quoted; empty if they may
 */
record BenchmarkRunFigures(Map<String, Double> figures, String mark) {
    private static final double NS_PER_MS = 1e6;

    /** A run that produced no result. */
    static BenchmarkRunFigures failed(String reason) {
        return new BenchmarkRunFigures(Map.of(), reason);
    }

    /** Reads the result that the command wrote. */
    static BenchmarkRunFigures read(String command, Path file) throws IOException {
        BenchmarkJsonFieldReader fields =
                new BenchmarkJsonFieldReader(file.toString(), BenchmarkJsonCodec.readFile(file));
        return command.equals(BenchmarkTableRow.RUN) ? of(BenchmarkResult.of(fields)) : ofFootprint(fields);
    }

    static BenchmarkRunFigures of(BenchmarkResult result) {
        Map<String, Double> figures = new LinkedHashMap<>();
        for (BenchmarkMetric metric : BenchmarkMetric.all()) {
            double value = metric.value().applyAsDouble(result);
            figures.put(metric.name(), metric.isRate() ? value : value / NS_PER_MS);
        }
        return new BenchmarkRunFigures(figures, result.mark());
    }

    /**
     * Scales the rates of a time-sliced run, which ran for only {@code 1/factor} of the elapsed time.
     *
     * @param areLatenciesValid whether to keep the latencies
     */
    BenchmarkRunFigures ofPart(int factor, boolean areLatenciesValid) {
        Map<String, Double> kept = new LinkedHashMap<>();
        figures.forEach((name, value) -> {
            if (MedianAndRange.isRate(name)) {
                kept.put(name, value * factor);
            } else if (areLatenciesValid) {
                kept.put(name, value);
            }
        });
        return new BenchmarkRunFigures(kept, mark);
    }

    private static BenchmarkRunFigures ofFootprint(BenchmarkJsonFieldReader fields) {
        BenchmarkJsonFieldReader all = fields.object("figures");
        Map<String, Double> figures = new LinkedHashMap<>();
        all.map().keySet().forEach(name -> figures.put(name, all.number(name)));
        return new BenchmarkRunFigures(figures, "");
    }
}
