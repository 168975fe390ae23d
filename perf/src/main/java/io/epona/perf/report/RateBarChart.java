package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import java.util.List;

/** Plots message rates as a bar chart. */
final class RateBarChart {
    private static final int WIDTH = 760;
    private static final int BAR = 22;
    private static final int GAP = 8;

    private RateBarChart() {}

    static String svg(List<BenchmarkResult> results, Metric metric) {
        double most = results.stream().mapToDouble(metric.value()).max().orElse(1);
        SvgBuilder svg = new SvgBuilder(WIDTH, results.size() * 2 * BAR);
        for (int i = 0; i < results.size(); i++) {
            BenchmarkResult result = results.get(i);
            double y = i * 2 * BAR;
            double width = WIDTH * metric.value().applyAsDouble(result) / Math.max(most, 1e-9);
            svg.label(0, y + BAR - 6, "start", result.label() + ": " + metric.text(result) + " " + result.caveat())
                    .bar(0, y + BAR, width, BAR - GAP, SvgBuilder.colour(i));
        }
        return svg.end();
    }
}
