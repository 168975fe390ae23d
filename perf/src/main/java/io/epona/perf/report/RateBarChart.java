package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import java.util.List;

/** Plots message rates as a bar chart. */
final class RateBarChart {
    private static final int WIDTH = 760;
    private static final int LEFT = 170;
    private static final int RIGHT = 110;
    private static final int BAR = 22;
    private static final int GAP = 8;

    private RateBarChart() {}

    static String svg(List<BenchmarkResult> results, Metric metric) {
        double most = results.stream().mapToDouble(metric.value()).max().orElse(1);
        SvgBuilder svg = new SvgBuilder(WIDTH, GAP + results.size() * (BAR + GAP));
        for (int i = 0; i < results.size(); i++) {
            BenchmarkResult result = results.get(i);
            double y = GAP + i * (BAR + GAP);
            double width = (WIDTH - LEFT - RIGHT) * metric.value().applyAsDouble(result) / Math.max(most, 1e-9);
            svg.label(LEFT - GAP, y + BAR - 6, "end", result.label())
                    .bar(LEFT, y, width, BAR, SvgBuilder.colour(i))
                    .label(LEFT + width + GAP, y + BAR - 6, "start", metric.text(result) + " " + result.caveat());
        }
        return svg.end();
    }
}
