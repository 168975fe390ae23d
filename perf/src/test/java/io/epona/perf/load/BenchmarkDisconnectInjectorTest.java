package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.perf.driver.jms.JmsBenchmarkDriver;
import io.epona.perf.provider.BenchmarkConnectionFactorySpec;
import io.epona.perf.provider.BenchmarkProxiedConnections;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.workload.BenchmarkConsumerSettings;
import io.epona.perf.workload.BenchmarkConsumerSettings.Acknowledge;
import io.epona.perf.workload.BenchmarkDurationSettings;
import io.epona.perf.workload.BenchmarkProducerSettings;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.Workloads;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that are disconnected for longer than the broker's grace period, with verification. */
@Tag("slow")
class BenchmarkDisconnectInjectorTest {
    private static final int GRACE_MS = 200;

    @Test
    void shouldCountRolledBackMessagesOnlyWhenRedelivered() throws Exception {
        BenchmarkWorkload base = Workloads.of(0)
                .with(new BenchmarkProducerSettings(1, 500, 0, 5, true, 0))
                .with(new BenchmarkConsumerSettings(3, Acknowledge.TRANSACTED, 5, false, false))
                .with(new BenchmarkDurationSettings(0, 6_000, 0, false, 10_000))
                .build();
        BenchmarkWorkload workload = new BenchmarkWorkload(
                base.producerSettings(), base.consuming(), base.destinations(), base.messageSettings(), base.durations(), false, 1);
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .resumeGraceMs(GRACE_MS)
                        .start();
                BenchmarkTarget target = BenchmarkTarget.connect(
                        "epona",
                        BenchmarkConnectionFactorySpec.of(
                                List.of(), EponaConnectionFactory.class.getName(), broker.uri()));
                BenchmarkProxiedConnections detours = target.proxiedConnections()) {
            BenchmarkDisconnectInjector cutter = new BenchmarkDisconnectInjector(detours, 1, 1);

            BenchmarkRawMeasurements outcome = new BenchmarkLoadRun(
                            new JmsBenchmarkDriver(target.connector(false)::connect, detours::connect),
                            workload,
                            1,
                            List.of(),
                            cutter)
                    .run();

            assertTrue(outcome.deliveryCheck().isGood(), outcome.deliveryCheck().text());
            assertEquals(outcome.deliveryCheck().sent(), outcome.deliveryCheck().received());
            assertTrue(cutter.cuts() > 1, "cuts=" + cutter.cuts());
        }
    }
}
