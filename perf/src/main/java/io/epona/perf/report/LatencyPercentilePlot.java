package io.epona.perf.report;

import io.epona.perf.result.LatencySummary;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/** Plots latency by percentile, with both axes logarithmic. */
public final class LatencyPercentilePlot {
    private static final int TICKS_PER_HALF = 5;
    private static final List<String> PERCENTILES = List.of("0", "90", "99", "99.9", "99.99", "99.999", "99.9999");

    private LatencyPercentilePlot() {}

    /**
     * Returns an SVG image. Each line ends at the highest percentile for which it has enough latencies.
     *
     * @param caption sentences below the plot
     */
    public static String svg(List<LatencyCurve> curves, List<String> caption) {
        List<Histogram> all = curves.stream()
                .flatMap(curve -> Stream.of(curve.sends(), curve.deliveries()))
                .filter(each -> each.getTotalCount() > 0)
                .toList();
        double mostNines =
                all.stream().mapToDouble(LatencyPercentilePlot::nines).max().orElse(1);
        int decades = (int) Math.min(PERCENTILES.size() - 1, Math.max(1, Math.ceil(mostNines)));
        LongStream extremes = all.stream().flatMapToLong(each -> LongStream.of(each.getMinValue(), each.getMaxValue()));
        LatencyChart chart = new LatencyChart("Latency by percentile", "percentile", extremes, curves, caption);
        for (int decade = 0; decade <= decades; decade++) {
            chart.mark((double) decade / decades, PERCENTILES.get(decade) + " %");
        }
        for (int i = 0; i < curves.size(); i++) {
            chart.draw(i, false, points(curves.get(i).sends(), decades));
            chart.draw(i, true, points(curves.get(i).deliveries(), decades));
        }
        return chart.end();
    }

    private static List<double[]> points(Histogram histogram, int decades) {
        List<double[]> points = new ArrayList<>();
        double last = Math.min(decades, nines(histogram));
        for (HistogramIterationValue value : histogram.percentiles(TICKS_PER_HALF)) {
            double rest = 1 - value.getPercentileLevelIteratedTo() / 100;
            double decade = rest <= 0 ? last : Math.min(last, -Math.log10(rest));
            points.add(new double[] {decade / decades, histogram.getValueAtPercentile(100 - 100 * Math.pow(10, -decade))
            });
            if (decade == last) {
                break;
            }
        }
        return points;
    }

    /** The highest percentile to plot, as its number of nines: 3 for 99.9 %. */
    private static double nines(Histogram histogram) {
        return -Math.log10(1 - Math.max(0, LatencySummary.highestPercentile(histogram)) / 100);
    }
}
