package io.epona.perf.load;

import io.epona.perf.result.CpuCost;
import io.epona.perf.result.DeliveryCheckResult;
import io.epona.perf.result.Throughput;
import io.epona.perf.result.WarmUpResult;
import org.HdrHistogram.Histogram;

/**
 * The raw figures of a load measurement.
 *
 * @param throughput messages per second
 * @param sends send latencies in nanoseconds
 * @param deliveries end-to-end latencies in nanoseconds; empty if a backlog was drained
 * @param deliveryCheck whether every message arrived once and in order
 * @param warmUp the length of the warm-up
 * @param cpu the CPU time per message
 * @param quietDeliveries end-to-end latencies on the quiet queue, in nanoseconds; empty if there was none
 */
public record RawMeasurements(
        Throughput throughput,
        Histogram sends,
        Histogram deliveries,
        DeliveryCheckResult deliveryCheck,
        WarmUpResult warmUp,
        CpuCost cpu,
        Histogram quietDeliveries) {
    /** Adds the measurement on the quiet queue. If that is not verified, neither is the whole. */
    RawMeasurements withQuietQueue(RawMeasurements quiet) {
        DeliveryCheckResult both = quiet.deliveryCheck.isGood()
                ? deliveryCheck
                : deliveryCheck.withError("quiet queue: " + quiet.deliveryCheck.text());
        return new RawMeasurements(throughput, sends, deliveries, both, warmUp, cpu, quiet.deliveries);
    }
}
