package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One step of a trial. Its arguments are drawn from its own seed and from the state that it meets, so every sublist of
 * a trial can be run, too.
 */
record ModelTestOperation(OperationKind kind, long seed) {
    /** Draws the operations of a trial. Each trial favours some kinds over others. */
    static List<ModelTestOperation> draw(BrokerSetup setup, SplittableRandom random, int operationCount) {
        List<ModelTestOperation> operations = new ArrayList<>();
        List<OperationKind> lots = new ArrayList<>();
        for (OperationKind kind : OperationKind.values()) {
            if (kind.isDrawn(setup.features())) {
                lots.addAll(Collections.nCopies(kind.weight(setup.features()) * random.nextInt(1, 4), kind));
            }
        }
        // Each operation of these takes many times as long.
        int count = setup.has(ModelTestFeature.FAN_OUT) || setup.has(ModelTestFeature.MAXIMUM_BODIES)
                ? operationCount / 3
                : operationCount;
        // Later on, messages that wait mostly keep the log longer than the retention does.
        if (OperationKind.OUTGROW_RETENTION.weight(setup.features()) > 0 && random.nextInt(3) > 0) {
            operations.add(new ModelTestOperation(OperationKind.OUTGROW_RETENTION, random.nextLong()));
        }
        while (operations.size() < count) {
            operations.add(new ModelTestOperation(lots.get(random.nextInt(lots.size())), random.nextLong()));
        }
        return operations;
    }
}
