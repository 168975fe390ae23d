package io.epona.system.model;

import io.epona.testing.Extended;
import io.epona.testing.scenario.ModelTestRunner;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The operations of the broker's model-based test, through the JMS client and a broker process.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
@Extended
class ProcessModelSystemTest {
    private static final int SEED_COUNT = 2;
    private static final int OPERATIONS = 150;
    private static final int SHRINK_TRIALS = 6;

    @TestFactory
    Stream<DynamicTest> shouldMatchTheModel(@TempDir Path directory) {
        return new ModelTestRunner(
                        setup -> new ProcessDriver(setup, directory), ProcessDriver.FEATURES, OPERATIONS, SHRINK_TRIALS)
                .seedTests(1, SEED_COUNT);
    }
}
