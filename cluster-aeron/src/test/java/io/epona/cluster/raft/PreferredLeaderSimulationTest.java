package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.consensus.Correction;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Elections of Aeron's real agents under load, with a preferred leader. */
class PreferredLeaderSimulationTest {
    private static final int PREFERRED = 2;

    @TestFactory
    Stream<DynamicTest> shouldServeWithoutThePreferredLeaderAndElectItAfterAStepDown() {
        return SeedTests.of(
                Seeds.series(1, 20),
                seed -> new RaftSimulation(seed, EnumSet.allOf(Correction.class))
                        .run(seed % 2 == 0 ? 5 : 3, 1_000, PreferredLeaderSimulationTest::failOverAndBack));
    }

    private static long failOverAndBack(SimulatedCluster cluster) throws Exception {
        cluster.preferLeaders(Set.of(PREFERRED));
        cluster.awaitRecovery(cluster::startAll);
        cluster.nodes().get(PREFERRED).kill();
        cluster.awaitService(() -> {});
        cluster.awaitRecovery(cluster::startAll);
        cluster.run(cluster.electionTimeoutNs(), () -> false);

        SimulatedNode other = cluster.leader();
        assertNotEquals(PREFERRED, other.id);
        other.propose(2);
        cluster.run(TimeUnit.MICROSECONDS.toNanos(500), () -> false);
        other.shutDown();
        long pauseMs = cluster.awaitService(() -> {});
        assertEquals(PREFERRED, cluster.leader().id);
        return pauseMs;
    }
}
