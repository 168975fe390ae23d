package io.epona.perf.table;

import io.epona.perf.report.Figures;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * The median and range of one figure over several runs.
 *
 * @param median for an even count, the mean of the two middle values
 * @param least the minimum
 * @param most the maximum
 * @param count the number of runs
 */
record Spread(double median, double least, double most, int count) {
    /** The spread of a figure over the samples that have it. */
    static Spread of(List<Sample> samples, String figure) {
        return of(samples.stream()
                .filter(sample -> sample.figures().containsKey(figure))
                .mapToDouble(sample -> sample.figures().get(figure)));
    }

    static Spread of(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        if (sorted.length == 0) {
            return new Spread(Double.NaN, Double.NaN, Double.NaN, 0);
        }
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1], sorted.length);
    }

    /** Whether a figure is a per-second rate. */
    static boolean isRate(String figure) {
        return figure.endsWith("/s");
    }

    /** Median and range, for a table. */
    String text(String figure) {
        if (count == 0) {
            return "-";
        }
        boolean isRate = isRate(figure);
        String middle = isRate ? Figures.rate(median) : Figures.significant(median);
        String low = isRate ? Figures.rate(least) : Figures.significant(least);
        String high = isRate ? Figures.rate(most) : Figures.significant(most);
        return count == 1 ? middle : middle + " (" + low + " to " + high + ")";
    }
}
