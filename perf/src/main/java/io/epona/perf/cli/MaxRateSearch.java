package io.epona.perf.cli;

/** Finds the highest passing rate by doubling, then bisecting. Assumes that if a rate fails, all higher rates fail. */
final class MaxRateSearch {
    /** The search stops below this fraction of the first rate. */
    private static final double LOWEST_SHARE = 0.01;

    private static final double HIGHEST = 5e7;

    private final double precision;
    private final double lowest;
    private double good;
    private double bad = Double.POSITIVE_INFINITY;
    private double next;

    /** @param precision final gap between the passing and the failing rate, as a fraction of the passing rate */
    MaxRateSearch(double first, double precision) {
        this.precision = precision;
        next = first;
        lowest = first * LOWEST_SHARE;
    }

    boolean isDone() {
        return bad - good <= good * precision || bad <= lowest || good >= HIGHEST;
    }

    double next() {
        return next;
    }

    /** Records whether the last {@link #next} rate passed. */
    void report(boolean isGood) {
        if (isGood) {
            good = next;
        } else {
            bad = next;
        }
        if (Double.isInfinite(bad)) {
            next = good * 2;
        } else {
            next = (good + bad) / 2;
        }
    }

    /** The highest passing rate, or 0 if none passed. */
    double highest() {
        return good;
    }
}
