package io.epona.perf.workload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The complete definition of the load in a measurement.
 *
 * @param producerSettings the producer settings
 * @param consuming the consumer settings
 * @param destinations the destinations
 * @param messageSettings the message settings
 * @param durations the phases and stop conditions
 * @param isXa whether producers and consumers use XA transactions with two-phase commit
 * @param cutIntervalS seconds between consumer disconnects; 0: never
 * @param probeRatePerS messages per second through a quiet queue beside this load; 0: no quiet queue
 */
public record BenchmarkWorkload(
        ProducerSettings producerSettings,
        ConsumerSettings consuming,
        BenchmarkDestinationSettings destinations,
        MessageSettings messageSettings,
        DurationSettings durations,
        boolean isXa,
        int cutIntervalS,
        double probeRatePerS) {
    private static final int MAX_CUT_INTERVAL_S = 86_400;
    private static final int MAX_PROBE_RATE = 100_000;

    /**
     * Validates the combination of settings.
     *
     * @throws IllegalArgumentException if settings conflict
     */
    public BenchmarkWorkload {
        int consumers = consuming.consumers();
        if (destinations.isTopic() && durations.isBacklog()) {
            throw new IllegalArgumentException("a topic keeps no backlog for later subscribers: topic=true");
        }
        if (consuming.usesSelectors() && !destinations.isTopic() && consumers % destinations.count() != 0) {
            throw new IllegalArgumentException(
                    "selectors require the same number of consumers on every queue: consumers=" + consumers + " queues="
                            + destinations.count());
        }
        if (isXa
                && (producerSettings.batch() == 0
                        || consuming.acknowledge() != ConsumerSettings.Acknowledge.TRANSACTED)) {
            throw new IllegalArgumentException("XA needs transactions on both sides: xa=true batch="
                    + producerSettings.batch() + " ack=" + consuming.acknowledge());
        }
        OptionRangeCheck.require("cut-every", cutIntervalS, 0, MAX_CUT_INTERVAL_S);
        if (cutIntervalS > 0
                && (isXa
                        || destinations.isTopic()
                        || consuming.acknowledge() != ConsumerSettings.Acknowledge.TRANSACTED)) {
            throw new IllegalArgumentException("disconnecting consumers requires local transactions and queues:"
                    + " cut-every=" + cutIntervalS + " xa=" + isXa + " topic=" + destinations.isTopic() + " ack="
                    + consuming.acknowledge());
        }
        if (!(probeRatePerS >= 0 && probeRatePerS <= MAX_PROBE_RATE)) {
            throw new IllegalArgumentException(
                    "value not allowed: probe-rate=" + probeRatePerS + " allowed=0.." + MAX_PROBE_RATE);
        }
        int placesOfOne =
                destinations.isTopic() ? destinations.count() : (destinations.count() + consumers - 1) / consumers;
        if (placesOfOne > 1 && !consuming.usesListener()) {
            throw new IllegalArgumentException("receive() supports only one destination per consumer; use a listener"
                    + " for more: consume=receive destinations=" + destinations.count() + " consumers="
                    + consumers);
        }
    }

    /** For a workload without a quiet queue. */
    public BenchmarkWorkload(
            ProducerSettings producerSettings,
            ConsumerSettings consuming,
            BenchmarkDestinationSettings destinations,
            MessageSettings messageSettings,
            DurationSettings durations,
            boolean isXa,
            int cutIntervalS) {
        this(producerSettings, consuming, destinations, messageSettings, durations, isXa, cutIntervalS, 0);
    }

    /**
     * The workload of the quiet queue: one producer of durable 1 KiB messages with blocking sends, and one consumer.
     */
    public BenchmarkWorkload quietQueue() {
        return new BenchmarkWorkload(
                new ProducerSettings(1, probeRatePerS, 0, 0, true, 0),
                new ConsumerSettings(1, ConsumerSettings.Acknowledge.AUTO, 1, true, false),
                new BenchmarkDestinationSettings(false, 1),
                new MessageSettings(MessageSizeDistribution.parse("1k"), List.of(4), 0),
                new DurationSettings(durations.warmupMs(), durations.durationMs(), 0, false, durations.drainMs()),
                false,
                0);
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

    /** The options of this workload that a provider without JMS may not support. */
    public List<String> jmsOnlyOptions() {
        Map<String, Boolean> isUsed = new LinkedHashMap<>();
        isUsed.put("--batch", producerSettings.batch() > 0);
        isUsed.put("--xa", isXa);
        isUsed.put("--non-persistent", !producerSettings.isPersistent());
        isUsed.put("--topic", destinations.isTopic());
        isUsed.put("--priorities", messageSettings.priorities().size() > 1);
        isUsed.put("--groups", messageSettings.groups() > 0);
        isUsed.put("--customers", messageSettings.customers() > 0);
        isUsed.put("--properties", messageSettings.properties() > 0);
        isUsed.put("--selectors", consuming.usesSelectors());
        isUsed.put("--ack", consuming.acknowledge() != ConsumerSettings.Acknowledge.AUTO);
        return isUsed.keySet().stream().filter(isUsed::get).toList();
    }

    /** The settings, for reports and the result file. */
    public Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        producerSettings.describeTo(map);
        consuming.describeTo(map);
        destinations.describeTo(map);
        messageSettings.describeTo(map);
        durations.describeTo(map);
        map.put("xa", isXa);
        map.put("cutIntervalS", cutIntervalS);
        map.put("probeRatePerS", probeRatePerS);
        return map;
    }
}
