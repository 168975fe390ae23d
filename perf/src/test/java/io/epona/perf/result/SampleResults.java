package io.epona.perf.result;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Results for tests. */
public final class SampleResults {
    private SampleResults() {}

    /** A good result with ten thousand messages for each of these latencies. */
    public static BenchmarkResult of(String label, double perS, long... latenciesNs) {
        return of(label, new Throughput(0, perS, perS, 0, 10), latenciesNs);
    }

    /** A result with these rates. */
    public static BenchmarkResult of(String label, Throughput throughput, long... latenciesNs) {
        Histogram histogram = new Histogram(3);
        for (long ns : latenciesNs) {
            histogram.recordValueWithCount(ns, 10_000);
        }
        return of(label, throughput, histogram);
    }

    /** A result with these rates and latencies. */
    public static BenchmarkResult of(String label, Throughput throughput, Histogram histogram) {
        LatencySummary summary = LatencySummary.of(histogram);
        return new BenchmarkResult(
                label,
                "2026-01-01T00:00:00Z",
                List.of("run", "--provider", "epona"),
                Map.of("preset", "epona", "durability", "fsync"),
                Map.of("producers", 1L),
                Map.of("cpus", 2L),
                throughput,
                summary,
                summary,
                new DeliveryCheckResult(10, 1, 9, 0, 0, 0, 0, 0, 2, 0, List.of(), List.of()),
                Map.of("cpuPercent", 12.5),
                new WarmUpResult(7, true, 0, 0),
                new CpuCost(2_500, 1_500),
                summary,
                List.of(
                        new LatencySecond(1_000, summary.maxNs(), summary.maxNs()),
                        new LatencySecond(2_000, summary.p50Ns(), 0)));
    }
}
