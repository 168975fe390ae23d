package io.epona.perf.idiom;

import io.epona.perf.provider.BenchmarkTarget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measures idioms on several running brokers. They warm up together, and take turns in the measured rounds. */
public final class IdiomBenchmark {
    private final List<BenchmarkTarget> targets;
    private final IdiomSizes sizes;

    /** @param targets the provider whose lead is of interest, and then its peers */
    public IdiomBenchmark(List<BenchmarkTarget> targets, IdiomSizes sizes) {
        this.targets = List.copyOf(targets);
        this.sizes = sizes;
    }

    /** Gets the common code compiled, which an idiom with a few hundred operations per second does too slowly. */
    public void warmUpBrokers(long durationNs) throws InterruptedException {
        measure(new IdiomRow(Idiom.FORWARD_COMMIT_16, ""), durationNs, 0, 0);
    }

    /** Returns a result for each target, in their order. */
    public List<IdiomResult> measure(IdiomRow row, long warmUpNs, long durationNs, int rounds)
            throws InterruptedException {
        List<IdiomMeasurement> measurements = new ArrayList<>();
        for (BenchmarkTarget target : targets) {
            IdiomMeasurement measurement = new IdiomMeasurement();
            measurement.startSetUp(row.idiom(), target, measurements.isEmpty() ? row.options() : "", sizes);
            measurements.add(measurement);
        }
        try {
            awaitAll(measurements);
            measurements.forEach(measurement -> measurement.startWarmUp(warmUpNs));
            awaitAll(measurements);
            List<IdiomMeasurement> order = new ArrayList<>(measurements);
            for (int round = 0; round < rounds; round++) {
                for (IdiomMeasurement measurement : order) {
                    measurement.startRound(durationNs);
                    measurement.await();
                }
                Collections.reverse(order);
            }
        } finally {
            measurements.forEach(IdiomMeasurement::startFinish);
        }
        awaitAll(measurements);
        return measurements.stream().map(IdiomMeasurement::result).toList();
    }

    private static void awaitAll(List<IdiomMeasurement> measurements) throws InterruptedException {
        for (IdiomMeasurement measurement : measurements) {
            measurement.await();
        }
    }
}
