package io.epona.perf.load;

import io.epona.perf.result.BenchmarkCpuCost;
import io.epona.perf.result.BenchmarkDeliveryCheckResult;
import io.epona.perf.result.BenchmarkThroughput;
import io.epona.perf.result.BenchmarkWarmUpResult;
import org.HdrHistogram.Histogram;

/**
 * The raw measurements of a load run.
 *
 * @param throughput messages per second
 * @param sends send latencies in nanoseconds
 * @param deliveries end-to-end latencies in nanoseconds; empty if a backlog was drained
 * @param deliveryCheck whether every message arrived once and in order
 * @param warmUp the length of the warm-up
 * @param cpu the CPU time per message
 * @param quietDeliveries end-to-end latencies on the quiet queue, in nanoseconds; empty if there was none
 */
public record BenchmarkRawMeasurements(
        BenchmarkThroughput throughput,
        Histogram sends,
        Histogram deliveries,
        BenchmarkDeliveryCheckResult deliveryCheck,
        BenchmarkWarmUpResult warmUp,
        BenchmarkCpuCost cpu,
        Histogram quietDeliveries) {
    /** Adds the run on the quiet queue. If that is not verified, neither is the whole. */
    BenchmarkRawMeasurements withQuietQueue(BenchmarkRawMeasurements quiet) {
        BenchmarkDeliveryCheckResult both = quiet.deliveryCheck.isGood()
                ? deliveryCheck
                : deliveryCheck.withError("quiet queue: " + quiet.deliveryCheck.text());
        return new BenchmarkRawMeasurements(throughput, sends, deliveries, both, warmUp, cpu, quiet.deliveries);
    }
}
