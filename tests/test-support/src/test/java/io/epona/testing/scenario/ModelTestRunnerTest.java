package io.epona.testing.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.testing.model.InconclusiveModelTestException;
import io.epona.testing.model.ModelViolation;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ModelTestRunnerTest {
    private final ModelTestRunner inconclusive = new ModelTestRunner(
            setup -> {
                throw new InconclusiveModelTestException(new ModelViolation("messages are missing", "after a race"));
            },
            Set.of(),
            0,
            0);

    @Test
    void shouldFailAFixedSeedThatIsInconclusive() {
        AssertionError failure = assertThrows(AssertionError.class, () -> inconclusive.run(1));

        assertEquals(InconclusiveModelTestException.class, failure.getCause().getClass());
    }

    @Test
    void shouldTolerateOnlyAFewFreshSeedsThatAreInconclusive() {
        inconclusive.run(1, true);
        inconclusive.run(2, true);

        AssertionError failure = assertThrows(AssertionError.class, () -> inconclusive.run(3, true));

        assertEquals("too many trials are inconclusive: inconclusive=3 trials=3", failure.getMessage());
    }
}
