package io.epona.testing.scenario;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.ModelViolation;
import java.util.List;
import java.util.Map;

/** Scenario steps for the deletion of idle destinations, and for the kinds of names. */
final class IdleDestinationSteps {
    private static final int IDLE_SECONDS = 6;

    private IdleDestinationSteps() {}

    /** Gives a destination an idle time, whether or not it is in use, and lets that pass. */
    static void idleOut(TrialContext trial) {
        ModelDestinationName destination = trial.destination();
        if (trial.oneIn(2)) {
            AdminSteps.setProperties(trial, destination, Map.of("autoDeleteAfterMs", "1500"));
            trial.verify();
        }
        boolean mustBeDeleted = true;
        for (int i = 0; i < IDLE_SECONDS; i++) {
            mustBeDeleted &= trial.model.idle().mustBeDeleted(destination);
            FaultSteps.passTime(trial, 1);
            // A restart begins the idle time again.
            mustBeDeleted &= !trial.hasCrashed();
            trial.verify();
        }
        ModelViolation.unless(!mustBeDeleted, "idle destination is not deleted", destination::toString);
    }

    /** Sets the kind of a name that may be both a queue and a topic. */
    static void setKind(TrialContext trial) {
        String name = trial.destination().name();
        ModelDestinationName destination =
                trial.oneIn(2) ? ModelDestinationName.queue(name) : ModelDestinationName.topic(name);
        String kind = trial.oneIn(3) ? "auto" : destination.isTopic() ? "topic" : "queue";
        AdminSteps.setProperties(
                trial,
                destination,
                Map.of("kind", kind, "foreignSyntax", trial.pick(List.of("warn", "reject", "allow"))));
        if (trial.has(ModelTestFeature.GATEWAYS)) {
            trial.verify();
            GatewaySteps.checkKind(trial, name);
        }
    }
}
