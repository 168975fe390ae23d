package io.epona.testing.scenario;

import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelScheduleSpec;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelDestination;
import io.epona.testing.model.ModelMessageCopy;
import io.epona.testing.model.ModelQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The end of a trial: after a restart, every message that the model has left must be delivered, and the log must
 * shrink.
 */
final class DrainCheck {
    /** Longer than any delay. */
    private static final int WAIT_SECONDS = 10;

    private static final int BATCH = 10_000;

    private DrainCheck() {}

    static void run(TrialContext trial) {
        trial.note("drain");
        SettlementSteps.releaseAll(trial, trial.sessions());
        for (ModelConsumer consumer : ConsumerSteps.openConsumers(trial)) {
            ConsumerSteps.close(trial, consumer, List.of());
            trial.verify();
        }
        for (ModelScheduleSpec schedule : trial.model.schedules().all()) {
            AdminSteps.deleteSchedule(trial, schedule);
            trial.verify();
        }
        for (String branch : trial.model.transactions().prepared()) {
            SettlementSteps.decide(
                    trial,
                    branch,
                    trial.model.transactions().decisionsFor(branch).get(0));
            trial.verify();
        }
        if (trial.has(ModelTestFeature.VIRTUAL_TIME)) {
            // A clock that was set back has lengthened the delays.
            long behindMs = Math.max(0, Collections.max(trial.ticksMs) - trial.faults.nowMs());
            FaultSteps.passTime(trial, WAIT_SECONDS + (int) ((behindMs + 999) / 1_000));
            trial.verify();
        }
        FaultSteps.restartOrPromote(trial, RestartKind.POWER_LOSS, Set.of());
        trial.verify();
        setOnAll(trial, Collections.singletonMap("paused", null));
        consumeAll(trial);
        if (trial.oneIn(3)) {
            setOnAll(trial, Map.of("retentionMs", "0", "retentionBytes", "0"));
        }
        trial.faults.checkLogIsBounded(trial.model.history().maxRetainedLength()
                + trial.model.schedules().addedLength());
    }

    private static void setOnAll(TrialContext trial, Map<String, String> changes) {
        for (ModelDestination destination : trial.topology.destinations()) {
            if (!destination.modelDestinationName().isTemporary()
                    && !destination.properties().isEmpty()) {
                AdminSteps.setProperties(trial, destination.modelDestinationName(), changes);
                trial.verify();
            }
        }
    }

    private static void consumeAll(TrialContext trial) {
        List<ModelConsumer> consumers = new ArrayList<>();
        for (ModelQueue source : trial.topology.sources()) {
            if (source.isDurable() && source.size() > 0) {
                ModelConsumerSpec spec = ConsumerSteps.rejoin(
                        trial, source, new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE));
                trial.expect(true, trial.clients.open(spec));
                consumers.add(trial.model.open(spec));
            }
        }
        boolean hasReceived = true;
        while (hasReceived) {
            trial.note("receive and acknowledge everything");
            for (ModelConsumer consumer : consumers) {
                trial.clients.pull(consumer.id(), BATCH);
                consumer.setCredit(BATCH);
            }
            trial.verify();
            consumers.forEach(consumer -> consumer.setCredit(0));
            hasReceived = acknowledgeAll(trial, consumers);
        }
    }

    private static boolean acknowledgeAll(TrialContext trial, List<ModelConsumer> consumers) {
        boolean isAny = false;
        for (ModelSessionId session : trial.sessions()) {
            List<ModelMessageCopy> held = consumers.stream()
                    .filter(consumer -> consumer.session().equals(session))
                    .flatMap(consumer -> consumer.held().stream())
                    .toList();
            if (!held.isEmpty()) {
                trial.expect(true, trial.clients.commit(session, TrialContext.deliveries(held)));
                trial.model.commit(session, held);
                trial.verify();
                isAny = true;
            }
        }
        return isAny;
    }
}
