package io.epona.perf.table;

import io.epona.perf.report.NumberFormat;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * The median and range of one figure over several measurements.
 *
 * @param median for an even count, the mean of the two middle values
 * @param min the minimum
 * @param max the maximum
 * @param count the number of measurements
 */
public record MedianAndRange(double median, double min, double max, int count) {
    /** The spread of a figure over the samples that have it. */
    static MedianAndRange of(List<MeasuredFigures> samples, String figure) {
        return of(samples.stream()
                .filter(figures ->
                        figures.figures().containsKey(figure) && !figures.thin().contains(figure))
                .mapToDouble(figures -> figures.figures().get(figure)));
    }

    /** The spread of the values. Without any, its figures are NaN. */
    public static MedianAndRange of(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        if (sorted.length == 0) {
            return new MedianAndRange(Double.NaN, Double.NaN, Double.NaN, 0);
        }
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new MedianAndRange(median, sorted[0], sorted[sorted.length - 1], sorted.length);
    }

    /** Whether a figure is a per-second rate. */
    static boolean isRate(String figure) {
        return figure.endsWith("/s");
    }

    /** Median and range, for a table. */
    public String text(String figure) {
        if (count == 0) {
            return "-";
        }
        boolean isRate = isRate(figure);
        String middle = isRate ? NumberFormat.rate(median) : NumberFormat.significant(median);
        String low = isRate ? NumberFormat.rate(min) : NumberFormat.significant(min);
        String high = isRate ? NumberFormat.rate(max) : NumberFormat.significant(max);
        return count == 1 ? middle : middle + " (" + low + " to " + high + ")";
    }
}
