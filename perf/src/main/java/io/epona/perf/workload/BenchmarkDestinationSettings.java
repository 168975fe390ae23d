package io.epona.perf.workload;

import java.util.Map;

/**
 * The destination settings of a workload.
 *
 * @param isTopic if true, topics to which every consumer subscribes; otherwise queues divided among the consumers
 * @param count the number of destinations, which each producer uses round-robin
 * @param isPartitioned whether they are partitioned over shards, so that order holds only within a group
 */
public record BenchmarkDestinationSettings(boolean isTopic, int count, boolean isPartitioned) {
    /** Checks the ranges. */
    public BenchmarkDestinationSettings {
        OptionRangeCheck.require(isTopic ? "topics" : "queues", count, 1, 50_000);
    }

    /** For whole destinations. */
    public BenchmarkDestinationSettings(boolean isTopic, int count) {
        this(isTopic, count, false);
    }

    void describeTo(Map<String, Object> map) {
        map.put(isTopic ? "topics" : "queues", count);
        map.put("partitioned", isPartitioned);
    }
}
