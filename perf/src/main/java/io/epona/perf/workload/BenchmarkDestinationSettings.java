package io.epona.perf.workload;

import java.util.Map;

/**
 * The destination settings of a workload.
 *
 * @param isTopic if true, topics to which every consumer subscribes; otherwise queues divided among the consumers
 * @param count the number of destinations, which each producer uses round-robin
 */
public record BenchmarkDestinationSettings(boolean isTopic, int count) {
    /** Checks the ranges. */
    public BenchmarkDestinationSettings {
        OptionRangeCheck.require(isTopic ? "topics" : "queues", count, 1, 50_000);
    }

    void describeTo(Map<String, Object> map) {
        map.put(isTopic ? "topics" : "queues", count);
    }
}
