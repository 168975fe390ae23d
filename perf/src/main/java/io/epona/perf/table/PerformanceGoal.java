package io.epona.perf.table;

import io.epona.perf.report.NumberFormat;
import java.util.Locale;

/**
 * A performance goal for one figure.
 *
 * @param figure the figure's name
 * @param kind what the figure is compared with
 * @param bound the limit on the ratio or, for {@link Kind#AT_MOST}, on the figure itself
 */
record PerformanceGoal(String figure, Kind kind, double bound) {
    /** The reference to which a figure is compared. */
    enum Kind {
        /** At most a multiple of the peer's figure. */
        RATIO_AT_MOST,
        /** At least a multiple of the peer's figure. */
        RATIO_AT_LEAST,
        /** At most an absolute value. */
        AT_MOST,
        /** At most a multiple of one fsync plus one round trip. */
        SYNC_AND_ROUND_TRIP,
        /** At most a multiple of one round trip. */
        ROUND_TRIP;

        boolean isLimit() {
            return this == SYNC_AND_ROUND_TRIP || this == ROUND_TRIP;
        }
    }

    /**
     * The hardware limits of the machine.
     *
     * @param syncMs median time to write and fsync 1 KiB
     * @param roundTripMs median loopback round-trip time
     */
    record LatencyFloor(double syncMs, double roundTripMs) {
        double ms(Kind kind) {
            return kind == Kind.ROUND_TRIP ? roundTripMs : syncMs + roundTripMs;
        }
    }

    static PerformanceGoal ratioAtMost(String figure, double bound) {
        return new PerformanceGoal(figure, Kind.RATIO_AT_MOST, bound);
    }

    static PerformanceGoal ratioAtLeast(String figure, double bound) {
        return new PerformanceGoal(figure, Kind.RATIO_AT_LEAST, bound);
    }

    /** The value to compare with the bound: the ratio, or the figure itself for an absolute goal. */
    double measure(double own, double other) {
        if (kind == Kind.AT_MOST) {
            return own;
        }
        // A measurement that measured no message reports 0, which must not reach a goal.
        return own == 0 || other == 0 ? Double.NaN : own / other;
    }

    boolean isReached(double measure) {
        return kind == Kind.RATIO_AT_LEAST ? measure >= bound : measure <= bound;
    }

    String text() {
        String number = bound == Math.rint(bound) ? String.format(Locale.ROOT, "%.0f", bound) : Double.toString(bound);
        return switch (kind) {
            case RATIO_AT_MOST -> "<= " + number + " x";
            case RATIO_AT_LEAST -> ">= " + number + " x";
            case AT_MOST -> "<= " + number;
            case SYNC_AND_ROUND_TRIP -> "<= " + number + " x (sync + round trip)";
            case ROUND_TRIP -> "<= " + number + " x round trip";
        };
    }

    String text(double measure) {
        return NumberFormat.ratio(measure) + (kind == Kind.AT_MOST ? "" : " x");
    }
}
