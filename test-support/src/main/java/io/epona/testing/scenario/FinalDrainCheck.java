package io.epona.testing.scenario;

import io.epona.testing.driver.ConsumerSpec;
import io.epona.testing.driver.Feature;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.ScheduleSpec;
import io.epona.testing.driver.SessionId;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelDestination;
import io.epona.testing.model.ModelMessageCopy;
import io.epona.testing.model.ModelQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The end of a run: after a restart, every message that the model has left must be delivered, and the log must shrink. */
final class FinalDrainCheck {
    /** Longer than any delay. */
    private static final int WAIT_SECONDS = 10;

    private static final int BATCH = 10_000;

    private FinalDrainCheck() {}

    static void run(ScenarioRun run) {
        run.note("drain");
        SettlementSteps.releaseAll(run, run.sessions());
        for (ModelConsumer consumer : ConsumerSteps.openConsumers(run)) {
            ConsumerSteps.close(run, consumer, List.of());
            run.verify();
        }
        for (ScheduleSpec schedule : run.model.schedules().all()) {
            AdminSteps.deleteSchedule(run, schedule);
            run.verify();
        }
        for (String branch : run.model.transactions().prepared()) {
            SettlementSteps.decide(
                    run, branch, run.model.transactions().decisionsFor(branch).get(0));
            run.verify();
        }
        if (run.has(Feature.VIRTUAL_TIME)) {
            FaultSteps.passTime(run, WAIT_SECONDS);
            run.verify();
        }
        FaultSteps.restart(run, RestartKind.POWER_LOSS, Set.of());
        run.verify();
        liftRestrictions(run);
        consumeAll(run);
        if (!run.swarm.setup().patternSettings().containsKey("retentionMs")) {
            run.faults.checkLogIsBounded();
        }
    }

    private static void liftRestrictions(ScenarioRun run) {
        Map<String, String> changes = new TreeMap<>(Map.of("retentionMs", "0", "retentionBytes", "0"));
        changes.put("paused", null);
        for (ModelDestination destination : run.topology.destinations()) {
            if (!destination.address().isTemporary()
                    && !destination.properties().isEmpty()) {
                AdminSteps.setProperties(run, destination.address(), changes);
                run.verify();
            }
        }
    }

    private static void consumeAll(ScenarioRun run) {
        List<ModelConsumer> consumers = new ArrayList<>();
        for (ModelQueue source : run.topology.sources()) {
            if (source.isDurable() && source.size() > 0) {
                ConsumerSpec spec =
                        ConsumerSteps.rejoin(run, source, new SessionId(0, SessionId.Mode.INDIVIDUAL_ACKNOWLEDGE));
                run.expect(true, run.clients.open(spec));
                consumers.add(run.model.open(spec));
            }
        }
        boolean hasReceived = true;
        while (hasReceived) {
            run.note("receive and acknowledge everything");
            for (ModelConsumer consumer : consumers) {
                run.clients.pull(consumer.id(), BATCH);
                consumer.setCredit(BATCH);
            }
            run.verify();
            consumers.forEach(consumer -> consumer.setCredit(0));
            hasReceived = acknowledgeAll(run, consumers);
        }
    }

    private static boolean acknowledgeAll(ScenarioRun run, List<ModelConsumer> consumers) {
        boolean isAny = false;
        for (SessionId session : run.sessions()) {
            List<ModelMessageCopy> held = consumers.stream()
                    .filter(consumer -> consumer.session().equals(session))
                    .flatMap(consumer -> consumer.held().stream())
                    .toList();
            if (!held.isEmpty()) {
                run.expect(true, run.clients.commit(session, ScenarioRun.deliveries(held)));
                run.model.commit(session, held);
                run.verify();
                isAny = true;
            }
        }
        return isAny;
    }
}
