package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Moves members to other addresses, and runs clones of them, during other faults.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
@Extended
class AddressChangeSimulationTest {
    private static final Set<String> REQUIRED =
            Set.of("clone of a leader", "clone of a follower", "stranger at a former address");

    private final Set<String> coverage = new TreeSet<>();

    @TestFactory
    Stream<DynamicTest> shouldKeepEveryConfirmedBatchAndFollowTheNames() {
        return SeedTests.withCoverage(
                SeedTests.of(Seeds.soakOr(Seeds.series(1, 4)), this::run),
                () -> assertTrue(coverage.containsAll(REQUIRED), "covered=" + coverage));
    }

    private void run(long seed) throws Exception {
        coverage.addAll(new RaftSimulation(seed, EnumSet.allOf(Correction.class))
                .runAddressChanges()
                .coverage());
    }
}
