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
        List<IdiomRun> runs = new ArrayList<>();
        for (BenchmarkTarget target : targets) {
            IdiomRun run = new IdiomRun();
            run.startSetUp(row.idiom(), target, runs.isEmpty() ? row.options() : "", sizes);
            runs.add(run);
        }
        try {
            awaitAll(runs);
            runs.forEach(run -> run.startWarmUp(warmUpNs));
            awaitAll(runs);
            List<IdiomRun> order = new ArrayList<>(runs);
            for (int round = 0; round < rounds; round++) {
                for (IdiomRun run : order) {
                    run.startRound(durationNs);
                    run.await();
                }
                Collections.reverse(order);
            }
        } finally {
            runs.forEach(IdiomRun::startFinish);
        }
        awaitAll(runs);
        return runs.stream().map(IdiomRun::result).toList();
    }

    private static void awaitAll(List<IdiomRun> runs) throws InterruptedException {
        for (IdiomRun run : runs) {
            run.await();
        }
    }
}
