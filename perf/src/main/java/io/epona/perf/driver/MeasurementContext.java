package io.epona.perf.driver;

import io.epona.perf.workload.BenchmarkWorkload;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The immutable context shared by all threads of a measurement.
 *
 * @param workload the workload
 * @param measurement distinguishes this measurement's messages and destinations from those of other measurements
 */
public record MeasurementContext(BenchmarkWorkload workload, int measurement) {
    /** The start of the name of every destination, unless the broker's user chooses another. */
    public static final String PREFIX = "perf_";

    /**
     * The destinations' names by index. They have only letters, digits and underscores, which every provider allows.
     */
    public List<String> destinationNames() {
        return IntStream.range(0, workload.destinations().count())
                .mapToObj(this::destinationName)
                .toList();
    }

    /** The name of the destination with this index. */
    public String destinationName(int destination) {
        return PREFIX + Integer.toHexString(measurement) + "_" + destination;
    }

    /** The indexes of the destinations that a consumer receives from. */
    public List<Integer> destinationsOf(int consumer) {
        int count = workload.destinations().count();
        int consumers = workload.consuming().consumers();
        if (workload.destinations().isTopic()) {
            return IntStream.range(0, count).boxed().toList();
        }
        return IntStream.iterate(consumer % count, index -> index < count, index -> index + consumers)
                .boxed()
                .toList();
    }

    /** The number of consumers that share a queue. A partitioned log needs one partition for each. */
    public int consumersOf(int queue) {
        int count = workload.destinations().count();
        return Math.max(1, (workload.consuming().consumers() - queue + count - 1) / count);
    }

    /** A consumer's index among those that share its queue. */
    public int rankOf(int consumer) {
        return consumer / workload.destinations().count();
    }

    /** The part of a destination's messages that a consumer selects. */
    public int selectedPartOf(int consumer) {
        return workload.destinations().isTopic() ? consumer : rankOf(consumer) % workload.partitions();
    }
}
