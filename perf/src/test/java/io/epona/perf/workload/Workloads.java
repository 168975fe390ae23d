package io.epona.perf.workload;

import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import java.util.List;

/** Small workloads for tests, to be changed in one point each. */
public record Workloads(
        ProducerSettings producerSettings,
        ConsumerSettings consuming,
        BenchmarkDestinationSettings destinationSettings,
        MessageSettings messageSettings,
        DurationSettings durations,
        boolean isXa) {
    /** One producer, one consumer, one queue, small messages, at most {@code messages} of them. */
    public static Workloads of(long messages) {
        return new Workloads(
                new ProducerSettings(1, 0, 0, 0, true, 10_000),
                new ConsumerSettings(1, Acknowledge.AUTO, 100, true, false),
                new BenchmarkDestinationSettings(false, 1),
                new MessageSettings(MessageSizeDistribution.parse("100"), List.of(4), 0),
                new DurationSettings(0, 20_000, messages, false, 3_000),
                false);
    }

    /** The workload. */
    public BenchmarkWorkload build() {
        return new BenchmarkWorkload(
                producerSettings, consuming, destinationSettings, messageSettings, durations, isXa, 0);
    }

    /** Replaces the producer settings. */
    public Workloads with(ProducerSettings other) {
        return new Workloads(other, consuming, destinationSettings, messageSettings, durations, isXa);
    }

    /** Replaces the consumer settings. */
    public Workloads with(ConsumerSettings other) {
        return new Workloads(producerSettings, other, destinationSettings, messageSettings, durations, isXa);
    }

    /** Replaces the destinations. */
    public Workloads with(BenchmarkDestinationSettings other) {
        return new Workloads(producerSettings, consuming, other, messageSettings, durations, isXa);
    }

    /** Replaces the message content. */
    public Workloads with(MessageSettings other) {
        return new Workloads(producerSettings, consuming, destinationSettings, other, durations, isXa);
    }

    /** Replaces the span. */
    public Workloads with(DurationSettings other) {
        return new Workloads(producerSettings, consuming, destinationSettings, messageSettings, other, isXa);
    }

    /** Uses XA transactions of this many messages for both producers and consumers. */
    public Workloads xa(int batch) {
        return new Workloads(
                new ProducerSettings(1, 0, 0, batch, true, 0),
                new ConsumerSettings(1, Acknowledge.TRANSACTED, batch, false, false),
                destinationSettings,
                messageSettings,
                durations,
                true);
    }
}
