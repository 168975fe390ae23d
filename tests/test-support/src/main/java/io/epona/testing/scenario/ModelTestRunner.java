package io.epona.testing.scenario;

import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.driver.BrokerDriver;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.InconclusiveModelTestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs seeds against a broker and the reference model. A failure names its seed and the fewest operations found to
 * cause it.
 */
public final class ModelTestRunner {
    private static final Logger LOGGER = LoggerFactory.getLogger(ModelTestRunner.class);

    /** One fresh seed in so many may be inconclusive, which is several times the usual share. */
    private static final int INCONCLUSIVE_ONE_IN = 20;
    /** So many more are tolerated, so that a short series does not fail by chance. */
    private static final int INCONCLUSIVE_ALLOWANCE = 2;

    private final Function<BrokerSetup, BrokerDriver> drivers;
    private final Set<ModelTestFeature> supported;
    private final int operationCount;
    private final int shrinkTrials;
    private int freshCount;
    private int inconclusiveCount;

    /**
     * @param drivers starts a broker with an empty store
     * @param supported the features that the driver has
     * @param shrinkTrials how many runs may be spent on shortening one that fails
     */
    public ModelTestRunner(
            Function<BrokerSetup, BrokerDriver> drivers,
            Set<ModelTestFeature> supported,
            int operationCount,
            int shrinkTrials) {
        this.drivers = drivers;
        this.supported = supported;
        this.operationCount = operationCount;
        this.shrinkTrials = shrinkTrials;
    }

    /** @param cause null if the trial has passed */
    private record Outcome(List<String> trace, int doneCount, Throwable cause) {
        /** A key that is equal for failures that probably have the same cause. */
        String kind() {
            return cause == null
                    ? ""
                    : cause.getClass() + String.valueOf(cause.getMessage()).replaceAll("(?s)[:=].*", "");
        }
    }

    /** A test for each seed of a {@linkplain Seeds#series series}, unless a soak is asked for. */
    public Stream<DynamicTest> seedTests(int few, int count) {
        return SeedTests.of(Seeds.soakOr(Seeds.series(few, count)), seed -> run(seed, seed > count));
    }

    /**
     * Runs a fixed seed. It must be conclusive, or the rest of its trial would be left unchecked in every build.
     *
     * @throws AssertionError if the broker departs from the model
     */
    public void run(long seed) {
        run(seed, false);
    }

    /** Like {@link #run(long)}, but a small share of the fresh seeds may be inconclusive, except in a replay. */
    public void run(long seed, boolean isFresh) {
        SplittableRandom random = new SplittableRandom(seed);
        FeatureSelection features = new FeatureSelection(seed, supported, random);
        List<ModelTestOperation> operations = ModelTestOperation.draw(features.setup(), random, operationCount);
        Outcome outcome = run(features, operations);
        freshCount += isFresh ? 1 : 0;
        if (isFresh && !Seeds.isReplay() && outcome.cause() instanceof InconclusiveModelTestException inconclusive) {
            countInconclusive(seed, inconclusive);
        } else if (outcome.cause() != null) {
            Outcome shortest = shrink(features, operations, outcome);
            throw new AssertionError(
                    "rerun with -Depona.seed=" + seed + "\n" + features.setup() + "\n"
                            + String.join("\n", shortest.trace()) + "\n" + shortest.cause(),
                    shortest.cause());
        }
    }

    private void countInconclusive(long seed, InconclusiveModelTestException cause) {
        LOGGER.warn("trial is inconclusive: seed={} cause={}", seed, cause.getMessage());
        if (++inconclusiveCount > INCONCLUSIVE_ALLOWANCE + freshCount / INCONCLUSIVE_ONE_IN) {
            throw new AssertionError(
                    "too many trials are inconclusive: inconclusive=" + inconclusiveCount + " trials=" + freshCount,
                    cause);
        }
    }

    /**
     * Everything that a trial does and observes. Two trials of one seed have the same, if the driver is deterministic.
     */
    public List<String> trace(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        FeatureSelection features = new FeatureSelection(seed, supported, random);
        List<ModelTestOperation> operations = ModelTestOperation.draw(features.setup(), random, operationCount);
        return run(features, operations).trace();
    }

    private Outcome run(FeatureSelection features, List<ModelTestOperation> operations) {
        List<String> trace = new ArrayList<>();
        int doneCount = 0;
        try (BrokerDriver driver = drivers.apply(features.setup())) {
            TrialContext trial = new TrialContext(features, driver, trace);
            for (ModelTestOperation operation : operations) {
                doneCount++;
                trial.begin(operation.seed());
                int lines = trace.size();
                operation.kind().apply(trial);
                if (trace.size() > lines) {
                    trial.verify();
                }
            }
            trial.begin(features.setup().seed());
            DrainCheck.run(trial);
            return new Outcome(trace, doneCount, null);
        } catch (InconclusiveModelTestException e) {
            return new Outcome(trace, doneCount, e.getSuppressed().length == 0 ? e : e.getSuppressed()[0]);
        } catch (RuntimeException | AssertionError e) {
            return new Outcome(trace, doneCount, e);
        }
    }

    /** Leaves out ever shorter stretches of operations, as long as the trial fails in the same way. */
    private Outcome shrink(FeatureSelection features, List<ModelTestOperation> all, Outcome failure) {
        Outcome shortest = failure;
        List<ModelTestOperation> operations = all.subList(0, failure.doneCount());
        int trialsLeft = shrinkTrials;
        for (int length = operations.size() / 2; length > 0 && trialsLeft > 0; ) {
            int before = operations.size();
            for (int end = operations.size();
                    end > 0 && trialsLeft-- > 0;
                    end = Math.min(end - length, operations.size())) {
                List<ModelTestOperation> shorter = new ArrayList<>(operations);
                shorter.subList(Math.max(0, end - length), end).clear();
                Outcome outcome = run(features, shorter);
                if (outcome.kind().equals(failure.kind())) {
                    shortest = outcome;
                    operations = shorter.subList(0, outcome.doneCount());
                }
            }
            length = length == 1 && operations.size() < before ? 1 : length / 2;
        }
        return shortest;
    }
}
