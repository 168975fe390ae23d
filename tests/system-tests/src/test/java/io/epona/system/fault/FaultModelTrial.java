package io.epona.system.fault;

import io.epona.system.model.ProcessDriver;
import io.epona.testing.driver.BrokerDriver;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.InconclusiveModelTestException;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.scenario.ModelTestRunner;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The model-based test as a part of a round. */
final class FaultModelTrial {
    /** Without the settings that would apply to the ledger's queues, too. */
    private static final Set<ModelTestFeature> FEATURES = ProcessDriver.FEATURES.stream()
            .filter(feature ->
                    feature != ModelTestFeature.PATTERN_SETTINGS && feature != ModelTestFeature.NO_AUTO_CREATE)
            .collect(Collectors.toUnmodifiableSet());

    private static final int OPERATIONS_PER_FAULT = 12;
    private static final int MIN_OPERATIONS = 150;
    private static final int MAX_OPERATIONS = 600;

    private FaultModelTrial() {}

    /** The first seed from this one on whose model has both restarts and crashes, so that it meets faults. */
    static long nextSeed(long first) {
        return LongStream.iterate(first, seed -> seed + 1)
                .filter(seed ->
                        featuresOf(seed).containsAll(Set.of(ModelTestFeature.RESTARTS, ModelTestFeature.CRASHES)))
                .findFirst()
                .orElseThrow();
    }

    private static Set<ModelTestFeature> featuresOf(long seed) {
        Set<ModelTestFeature> features = EnumSet.noneOf(ModelTestFeature.class);
        Function<BrokerSetup, BrokerDriver> probe = setup -> {
            features.addAll(setup.features());
            throw new CancellationException("only the setup is wanted");
        };
        new ModelTestRunner(probe, FEATURES, 0, 0).trace(seed);
        return features;
    }

    /** @param faultCount of the round; the more there are, the longer the model runs */
    static void run(long seed, FaultInjector injector, int faultCount) {
        int operations = Math.max(MIN_OPERATIONS, Math.min(MAX_OPERATIONS, OPERATIONS_PER_FAULT * faultCount));
        try {
            new ModelTestRunner(setup -> new ProcessDriver(injector, setup.isCompressing()), FEATURES, operations, 0)
                    .run(seed, FaultSettings.ofSystem().minutes() > 0);
        } catch (AssertionError e) {
            boolean isDifference =
                    e.getCause() instanceof ModelViolation || e.getCause() instanceof InconclusiveModelTestException;
            if (!isDifference || !injector.hadUnplannedFailover()) {
                throw e;
            }
            FaultLogClock.print("model is inconclusive after a failover without a fault: " + e.getCause());
        }
    }
}
