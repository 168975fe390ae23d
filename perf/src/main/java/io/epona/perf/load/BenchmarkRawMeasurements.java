package io.epona.perf.load;

import io.epona.perf.result.BenchmarkDeliveryCheckResult;
import io.epona.perf.result.BenchmarkThroughput;
import org.HdrHistogram.Histogram;

/**
 * The raw measurements of a load run.
 *
 * @param rates messages per second
 * @param sends send latencies in nanoseconds
 * @param deliveries end-to-end latencies in nanoseconds; empty if a backlog was drained
 * @param verification whether every message arrived once and in order
 */
public record BenchmarkRawMeasurements(
        BenchmarkThroughput rates, Histogram sends, Histogram deliveries, BenchmarkDeliveryCheckResult verification) {}
