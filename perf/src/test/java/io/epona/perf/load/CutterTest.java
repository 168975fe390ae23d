package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.perf.provider.Detours;
import io.epona.perf.provider.FactorySpec;
import io.epona.perf.provider.Target;
import io.epona.perf.workload.Consuming;
import io.epona.perf.workload.Consuming.Acknowledge;
import io.epona.perf.workload.Sending;
import io.epona.perf.workload.Span;
import io.epona.perf.workload.Workload;
import io.epona.perf.workload.Workloads;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that are disconnected for longer than the broker's grace period, with verification. */
@Tag("slow")
class CutterTest {
    private static final int GRACE_MS = 200;

    @Test
    void shouldCountRolledBackMessagesOnlyWhenRedelivered() throws Exception {
        Workload base = Workloads.of(0)
                .with(new Sending(1, 500, 0, 5, true, 0))
                .with(new Consuming(3, Acknowledge.TRANSACTED, 5, false, false))
                .with(new Span(0, 6_000, 0, false, 10_000))
                .build();
        Workload workload =
                new Workload(base.sending(), base.consuming(), base.places(), base.content(), base.span(), false, 1);
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .resumeGraceMs(GRACE_MS)
                        .start();
                Target target = Target.connect(
                        "epona", FactorySpec.of(List.of(), EponaConnectionFactory.class.getName(), broker.uri()));
                Detours detours = target.detours()) {
            Cutter cutter = new Cutter(detours, 1, 1);

            LoadOutcome outcome = new LoadRun(target.connector(false), detours, workload, 1, cutter).run();

            assertTrue(outcome.verification().isGood(), outcome.verification().text());
            assertEquals(outcome.verification().sent(), outcome.verification().received());
            assertTrue(cutter.cuts() > 1, "cuts=" + cutter.cuts());
        }
    }
}
