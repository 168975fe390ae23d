package io.epona.perf.workload;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The complete definition of the load in a run.
 *
 * @param sending the producer settings
 * @param consuming the consumer settings
 * @param destinations the destinations
 * @param content the message settings
 * @param span the phases and stop conditions
 * @param isXa whether producers and consumers use XA transactions with two-phase commit
 * @param cutIntervalS seconds between consumer disconnects; 0: never
 */
public record BenchmarkWorkload(
        BenchmarkProducerSettings sending,
        BenchmarkConsumerSettings consuming,
        BenchmarkDestinationSettings destinations,
        BenchmarkMessageSettings content,
        BenchmarkDurationSettings span,
        boolean isXa,
        int cutIntervalS) {
    private static final int MAX_CUT_INTERVAL_S = 86_400;

    /**
     * Validates the combination of settings.
     *
     * @throws IllegalArgumentException if settings conflict
     */
    public BenchmarkWorkload {
        int consumers = consuming.consumers();
        if (destinations.isTopic() && span.isBacklog()) {
            throw new IllegalArgumentException("a topic keeps no backlog for later subscribers: topic=true");
        }
        if (consuming.usesSelectors() && !destinations.isTopic() && consumers % destinations.count() != 0) {
            throw new IllegalArgumentException(
                    "selectors require the same number of consumers on every queue: consumers=" + consumers + " queues="
                            + destinations.count());
        }
        if (isXa
                && (sending.batch() == 0
                        || consuming.acknowledge() != BenchmarkConsumerSettings.Acknowledge.TRANSACTED)) {
            throw new IllegalArgumentException("XA needs transactions on both sides: xa=true batch=" + sending.batch()
                    + " ack=" + consuming.acknowledge());
        }
        OptionRangeCheck.require("cut-every", cutIntervalS, 0, MAX_CUT_INTERVAL_S);
        if (cutIntervalS > 0
                && (isXa
                        || destinations.isTopic()
                        || consuming.acknowledge() != BenchmarkConsumerSettings.Acknowledge.TRANSACTED)) {
            throw new IllegalArgumentException("disconnecting consumers requires local transactions and queues:"
                    + " cut-every=" + cutIntervalS + " xa=" + isXa + " topic=" + destinations.isTopic() + " ack="
                    + consuming.acknowledge());
        }
        int placesOfOne =
                destinations.isTopic() ? destinations.count() : (destinations.count() + consumers - 1) / consumers;
        if (placesOfOne > 1 && !consuming.usesListener()) {
            throw new IllegalArgumentException("receive() supports only one destination per consumer; use a listener"
                    + " for more: consume=receive destinations=" + destinations.count() + " consumers="
                    + consumers);
        }
    }

    /** The number of partitions into which selectors divide a destination's messages; 1 without selectors. */
    public int partitions() {
        if (!consuming.usesSelectors()) {
            return 1;
        }
        return destinations.isTopic() ? consuming.consumers() : consuming.consumers() / destinations.count();
    }

    /** The mean number of deliveries per message. */
    public double deliveriesPerMessage() {
        return destinations.isTopic() ? (double) consuming.consumers() / partitions() : 1;
    }

    /** The settings, for reports and the result file. */
    public Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        sending.describeTo(map);
        consuming.describeTo(map);
        destinations.describeTo(map);
        content.describeTo(map);
        span.describeTo(map);
        map.put("xa", isXa);
        map.put("cutIntervalS", cutIntervalS);
        return map;
    }
}
