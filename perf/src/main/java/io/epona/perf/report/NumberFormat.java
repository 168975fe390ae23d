package io.epona.perf.report;

import io.epona.perf.result.LatencySummary;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** Formats numbers consistently for all reports. */
public final class NumberFormat {
    private static final double NS_PER_MS = 1e6;

    private NumberFormat() {}

    /** Nanoseconds as milliseconds, with three significant digits. */
    public static String ms(double ns) {
        return significant(ns / NS_PER_MS);
    }

    /** A percentile in milliseconds, or a dash if there are too few latencies for it. */
    public static String percentileMs(Histogram latencies, double percentile) {
        return LatencySummary.highestPercentile(latencies) >= percentile
                ? ms(latencies.getValueAtPercentile(percentile))
                : "-";
    }

    /** A rate, with thousands separators. */
    public static String rate(double perS) {
        return String.format(Locale.ROOT, perS < 100 ? "%.1f" : "%,.0f", perS);
    }

    /** A ratio, or a dash if it is not finite. */
    public static String ratio(double ratio) {
        return Double.isFinite(ratio) ? significant(ratio) : "-";
    }

    /** A value with about three significant digits. */
    public static String significant(double value) {
        double size = Math.abs(value);
        if (size >= 100) {
            return String.format(Locale.ROOT, "%.0f", value);
        }
        return String.format(Locale.ROOT, size >= 10 ? "%.1f" : size >= 1 ? "%.2f" : "%.3f", value);
    }
}
