package io.epona.perf.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class BenchmarkWorkloadTest {
    @Test
    void shouldNameTheSettingThatIsOutOfRange() {
        refuses("producers=0", () -> new ProducerSettings(0, 0, 0, 0, true, 0));
        refuses("rate=-1.0", () -> new ProducerSettings(1, -1, 0, 0, true, 0));
        refuses("rate=NaN", () -> new ProducerSettings(1, Double.NaN, 0, 0, true, 0));
        refuses("queues=50001 allowed=1..50000", () -> new BenchmarkDestinationSettings(false, 50_001));
        refuses("priorities=[10]", () -> new MessageSettings(MessageSizeDistribution.parse("100"), List.of(10), 0));
        refuses("duration=0", () -> new DurationSettings(0, 0, 0, false, 1));
        refuses("window=1 batch=1", () -> new ProducerSettings(1, 0, 1, 1, true, 0));
    }

    @Test
    void shouldRejectIncompatibleSettings() {
        refuses(
                "topic=true",
                () -> Workloads.of(1)
                        .with(new BenchmarkDestinationSettings(true, 1))
                        .with(new DurationSettings(0, 1, 0, true, 1))
                        .build());
        refuses(
                "consumers=3 queues=2",
                () -> Workloads.of(1)
                        .with(new BenchmarkDestinationSettings(false, 2))
                        .with(new ConsumerSettings(3, Acknowledge.AUTO, 1, true, true))
                        .build());
        refuses(
                "xa=true batch=0",
                () -> Workloads.of(1)
                        .xa(1)
                        .with(new ProducerSettings(1, 0, 0, 0, true, 0))
                        .build());
        refuses(
                "consume=receive",
                () -> Workloads.of(1)
                        .with(new BenchmarkDestinationSettings(false, 2))
                        .with(new ConsumerSettings(1, Acknowledge.AUTO, 1, false, false))
                        .build());
    }

    @Test
    void shouldDisconnectOnlyConsumersWithConfirmedConsumption() {
        BenchmarkWorkload base = Workloads.of(1).build();
        refuses(
                "cut-every=1 xa=false topic=false ack=AUTO",
                () -> new BenchmarkWorkload(
                        base.producerSettings(),
                        base.consuming(),
                        base.destinations(),
                        base.messageSettings(),
                        base.durations(),
                        false,
                        1));
    }

    @Test
    void shouldCountTheDeliveriesOfAMessage() {
        Workloads topic = Workloads.of(1).with(new BenchmarkDestinationSettings(true, 1));

        assertEquals(1, Workloads.of(1).build().deliveriesPerMessage());
        assertEquals(
                5,
                topic.with(new ConsumerSettings(5, Acknowledge.AUTO, 1, true, false))
                        .build()
                        .deliveriesPerMessage());
        assertEquals(
                1,
                topic.with(new ConsumerSettings(5, Acknowledge.AUTO, 1, true, true))
                        .build()
                        .deliveriesPerMessage());
    }

    private static void refuses(String values, Executable making) {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, making);
        assertTrue(e.getMessage().contains(values), e.getMessage());
    }
}
