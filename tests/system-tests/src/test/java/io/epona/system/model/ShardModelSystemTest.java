package io.epona.system.model;

import io.epona.testing.Full;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.scenario.ModelTestRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The model-based test on two shards, which must behave as one broker as long as destinations are whole.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
@Full
class ShardModelSystemTest {
    private static final int EMBEDDED_SEED_COUNT = 2;
    private static final int OPERATIONS = 150;
    private static final int SHRINK_TRIALS = 6;

    @TempDir
    private Path directory;

    @TestFactory
    Stream<DynamicTest> shouldMatchTheModelAcrossShardsThatAreKilled() {
        return spread(ProcessBroker::new, EnumSet.noneOf(ModelTestFeature.class))
                .seedTests(1, 1);
    }

    @TestFactory
    Stream<DynamicTest> shouldMatchTheModelAcrossEmbeddedShards() {
        return spread(EmbeddedModelBroker::new, EnumSet.of(ModelTestFeature.PATTERN_SETTINGS))
                .seedTests(1, EMBEDDED_SEED_COUNT);
    }

    @TestFactory
    Stream<DynamicTest> shouldMatchTheModelWithAllDestinationsOnTheSecondShard() {
        return runner(EmbeddedModelBroker::new, EnumSet.of(ModelTestFeature.PATTERN_SETTINGS), "queue://#", "topic://#")
                .seedTests(1, EMBEDDED_SEED_COUNT);
    }

    /** Leaves out the features that take messages from one destination to another, which works only within a shard. */
    private ModelTestRunner spread(BiFunction<BrokerSetup, Path, ModelBroker> brokers, Set<ModelTestFeature> leftOut) {
        leftOut.addAll(Set.of(
                ModelTestFeature.ROUTES,
                ModelTestFeature.SWEEPS,
                ModelTestFeature.HISTORY,
                ModelTestFeature.DEAD_LETTERS,
                ModelTestFeature.EXPIRY,
                ModelTestFeature.LONG_NAMES));
        // Limits may still dead-letter, on the shard of the source.
        return runner(
                brokers,
                leftOut,
                "queue://wages",
                "topic://#",
                "queue://DLQ.wages",
                "queue://DLQ.prices.#",
                "queue://DLQ.news.#");
    }

    private ModelTestRunner runner(
            BiFunction<BrokerSetup, Path, ModelBroker> brokers,
            Set<ModelTestFeature> leftOut,
            String... onSecondShard) {
        Set<ModelTestFeature> features = EnumSet.copyOf(ProcessDriver.FEATURES);
        features.removeAll(leftOut);
        return new ModelTestRunner(
                setup -> new ProcessDriver(
                        new TwoShards(setup.seed(), () -> brokers.apply(setup, newDirectory()), List.of(onSecondShard)),
                        setup.isCompressing()),
                features,
                OPERATIONS,
                SHRINK_TRIALS);
    }

    private Path newDirectory() {
        return JmsCall.get(() -> Files.createTempDirectory(directory, "shard"));
    }
}
