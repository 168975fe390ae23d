package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.perf.provider.ProxiedConnections;
import io.epona.perf.workload.ConsumerWorkload;
import io.epona.perf.workload.ConsumerWorkload.Acknowledge;
import io.epona.perf.workload.ProducerWorkload;
import io.epona.perf.workload.Workload;
import io.epona.perf.workload.WorkloadDuration;
import io.epona.perf.workload.Workloads;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that are disconnected for longer than the broker's grace period, with verification. */
@Tag("slow")
class DisconnectInjectorTest {
    private static final int GRACE_MS = 200;

    @Test
    void shouldCountRolledBackMessagesOnlyWhenRedelivered() throws Exception {
        Workload base = Workloads.of(0)
                .with(new ProducerWorkload(1, 500, 0, 5, true, 0))
                .with(new ConsumerWorkload(3, Acknowledge.TRANSACTED, 5, false, false))
                .with(new WorkloadDuration(0, 6_000, 0, false, 10_000))
                .build();
        Workload workload = new Workload(
                base.sending(), base.consuming(), base.destinations(), base.content(), base.span(), false, 1);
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

            LoadOutcome outcome = new LoadRun(target.connector(false), detours, workload, 1, cutter).run();

            assertTrue(outcome.verification().isGood(), outcome.verification().text());
            assertEquals(outcome.verification().sent(), outcome.verification().received());
            assertTrue(cutter.cuts() > 1, "cuts=" + cutter.cuts());
        }
    }
}
