package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.workload.BenchmarkDestinationSettings;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import io.epona.perf.workload.DurationSettings;
import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSizeDistribution;
import io.epona.perf.workload.ProducerSettings;
import io.epona.perf.workload.Workloads;
import io.epona.testing.Full;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each kind of workload, briefly, against a real broker. */
@Full
class LoadMeasurementTest extends BrokerTest {
    private static final int MESSAGES = 300;

    static Stream<Arguments> shouldDeliverAll() {
        Workloads small = Workloads.of(MESSAGES);
        ConsumerSettings three = new ConsumerSettings(3, Acknowledge.AUTO, 1, true, false);
        return Stream.of(
                Arguments.of("closed loop", small),
                Arguments.of("window", small.with(new ProducerSettings(2, 0, 16, 0, true, 0))),
                Arguments.of(
                        "transacted",
                        small.with(new ProducerSettings(1, 0, 0, 7, true, 0))
                                .with(new ConsumerSettings(1, Acknowledge.TRANSACTED, 7, false, false))),
                Arguments.of(
                        "transactions above the in-flight limit",
                        small.with(new ProducerSettings(2, 0, 0, 100, true, 50))),
                Arguments.of("XA", small.xa(1)),
                Arguments.of("XA in batches", small.xa(7)),
                Arguments.of(
                        "CLIENT acknowledgement",
                        small.with(new ConsumerSettings(1, Acknowledge.CLIENT, 10, false, false))),
                Arguments.of("DUPS_OK", small.with(new ConsumerSettings(1, Acknowledge.DUPS_OK, 1, true, false))),
                Arguments.of("receive", small.with(new ConsumerSettings(2, Acknowledge.AUTO, 1, false, false))),
                Arguments.of(
                        "non-persistent",
                        small.with(new ProducerSettings(3, 0, 0, 0, false, 100)).with(three)),
                Arguments.of(
                        "topic",
                        small.with(new BenchmarkDestinationSettings(true, 2)).with(three)),
                Arguments.of(
                        "topic with selectors",
                        small.with(new BenchmarkDestinationSettings(true, 1))
                                .with(new ConsumerSettings(3, Acknowledge.AUTO, 1, true, true))),
                Arguments.of(
                        "queues with selectors",
                        small.with(new BenchmarkDestinationSettings(false, 2))
                                .with(new ConsumerSettings(4, Acknowledge.AUTO, 1, true, true))),
                Arguments.of(
                        "many queues",
                        small.with(new BenchmarkDestinationSettings(false, 50)).with(three)),
                Arguments.of(
                        "sizes and priorities",
                        small.with(new MessageSettings(
                                MessageSizeDistribution.parse("40-300:9,20k:1"), List.of(0, 4, 9), 0))),
                Arguments.of(
                        "customers, properties and text",
                        small.with(new MessageSettings(
                                MessageSizeDistribution.parse("100"),
                                List.of(4),
                                0,
                                0,
                                5,
                                5,
                                MessageSettings.BodyContent.TEXT))),
                Arguments.of(
                        "groups", small.with(new MessageSettings(MessageSizeDistribution.parse("100"), List.of(4), 5))),
                Arguments.of("open loop", small.with(new ProducerSettings(2, 2_000, 0, 0, true, 0))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void shouldDeliverAll(String kind, Workloads workload) throws Exception {
        RawMeasurements outcome = run(workload.build());

        assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
        assertEquals(MESSAGES, outcome.deliveryCheck().sent());
        assertEquals(
                MESSAGES * workload.build().deliveriesPerMessage(),
                outcome.deliveryCheck().received());
        assertEquals(MESSAGES, outcome.sends().getTotalCount());
        assertEquals(outcome.deliveryCheck().received(), outcome.deliveries().getTotalCount());
        assertTrue(outcome.throughput().sentPerS() > 0);
    }

    @Test
    void shouldDrainABacklog() throws Exception {
        RawMeasurements outcome = run(Workloads.of(MESSAGES)
                .with(new DurationSettings(0, 20_000, MESSAGES, true, 3_000))
                .build());

        assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
        assertEquals(MESSAGES, outcome.deliveryCheck().received());
        assertTrue(outcome.throughput().drainedPerS() > 0);
        assertEquals(0, outcome.throughput().receivedPerS());
        assertEquals(0, outcome.deliveries().getTotalCount());
    }

    @Test
    void shouldMeasureOnlySendsScheduledAfterTheWarmUp() throws Exception {
        RawMeasurements outcome = run(Workloads.of(0)
                .with(new ProducerSettings(1, 200, 0, 0, false, 0))
                .with(new DurationSettings(500, 500, 0, false, 3_000))
                .build());

        assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
        assertEquals(100, outcome.sends().getTotalCount());
        long warmUp = outcome.deliveryCheck().sent() - outcome.sends().getTotalCount();
        assertTrue(warmUp > 100, "the warm-up begins in a hurry: sent=" + warmUp);
        assertEquals(outcome.sends().getTotalCount(), outcome.deliveries().getTotalCount());
    }

    @Test
    void shouldWarmUpAnOpenLoopOfLargeTransactions() throws Exception {
        RawMeasurements outcome = run(Workloads.of(0)
                .with(new ProducerSettings(1, 2_000, 0, 1_200, true, 0))
                .with(new DurationSettings(500, 1_000, 0, false, 3_000))
                .build());

        assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
        // Regardless of how long a transaction begun in that second took to commit.
        assertEquals(2_000, outcome.sends().getTotalCount());
    }

    @Test
    void shouldMarkARateThatItMissed() throws Exception {
        RawMeasurements outcome = run(Workloads.of(0)
                .with(new ProducerSettings(1, 50_000_000, 0, 0, true, 0))
                .with(new DurationSettings(0, 500, 0, false, 3_000))
                .build());

        assertTrue(outcome.throughput().isMissed(), outcome.throughput().toString());
        assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
        assertEquals(25_000_000, outcome.sends().getTotalCount(), 1);
        // The schedule does not wait: messages sent at the end are late by nearly the whole measurement.
        assertTrue(outcome.sends().getMaxValue() > 300_000_000L);
    }
}
