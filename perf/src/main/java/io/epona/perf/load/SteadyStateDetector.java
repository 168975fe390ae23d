package io.epona.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides from one sample per second whether a warm-up has reached a steady state: the rate in the last third of the
 * samples is close to that in the third before, and the JIT compilers are nearly idle. The rate alone is not enough,
 * since it also stays level while a compiler works through its queue. Not thread-safe.
 */
final class SteadyStateDetector {
    private static final int MIN_WINDOW = 2;
    private static final double RATE_TOLERANCE = 0.05;
    /** The CPU time per second that the compilers of brokers and client together may still use. */
    private static final long COMPILER_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(150);

    private final List<Double> rates = new ArrayList<>();
    private final List<Long> compilerNs = new ArrayList<>();

    /** @param totalCompilerNs the compilers' CPU time so far */
    void add(double ratePerS, long totalCompilerNs) {
        rates.add(ratePerS);
        compilerNs.add(totalCompilerNs);
    }

    boolean isSteady() {
        int count = rates.size();
        int window = Math.max(MIN_WINDOW, count / 3);
        if (count < 2 * window) {
            return false;
        }
        double recent = sum(count - window, count);
        double earlier = sum(count - 2 * window, count - window);
        long compilingNs = compilerNs.get(count - 1) - compilerNs.get(count - 1 - MIN_WINDOW);
        return recent > 0
                && Math.abs(recent - earlier) <= RATE_TOLERANCE * earlier
                && compilingNs <= MIN_WINDOW * COMPILER_LIMIT_NS;
    }

    private double sum(int from, int to) {
        return rates.subList(from, to).stream().mapToDouble(Double::doubleValue).sum();
    }
}
