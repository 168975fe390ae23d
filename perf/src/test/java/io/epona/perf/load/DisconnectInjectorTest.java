package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.perf.provider.ProxiedConnections;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import io.epona.perf.workload.DurationSettings;
import io.epona.perf.workload.ProducerSettings;
import io.epona.perf.workload.Workloads;
import io.epona.testing.Extended;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Consumers that are disconnected for longer than the broker's grace period, with verification. */
@Extended
class DisconnectInjectorTest {
    private static final int GRACE_MS = 200;

    @Test
    void shouldCountRolledBackMessagesOnlyWhenRedelivered() throws Exception {
        BenchmarkWorkload base = Workloads.of(0)
                .with(new ProducerSettings(1, 500, 0, 5, true, 0))
                .with(new ConsumerSettings(3, Acknowledge.TRANSACTED, 5, false, false))
                .with(new DurationSettings(0, 6_000, 0, false, 10_000))
                .build();
        BenchmarkWorkload workload = new BenchmarkWorkload(
                base.producerSettings(),
                base.consuming(),
                base.destinations(),
                base.messageSettings(),
                base.durations(),
                false,
                1);
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .resumeGraceMs(GRACE_MS)
                        .start();
                BenchmarkTarget target = BenchmarkTarget.connect(
                        "epona",
                        ConnectionFactorySpec.of(List.of(), EponaConnectionFactory.class.getName(), broker.uri()));
                ProxiedConnections detours = target.proxiedConnections()) {
            DisconnectInjector cutter = new DisconnectInjector(detours, 1, 1);

            RawMeasurements outcome = new LoadMeasurement(target.driver(detours), workload, 1, List.of(), cutter).run();

            assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
            assertEquals(outcome.deliveryCheck().sent(), outcome.deliveryCheck().received());
            assertTrue(cutter.cuts() > 1, "cuts=" + cutter.cuts());
        }
    }
}
