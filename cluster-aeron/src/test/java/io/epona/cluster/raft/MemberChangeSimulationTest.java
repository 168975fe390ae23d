package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.consensus.Correction;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes the members of Aeron's real agents during overlapping faults, and checks Raft's safety rules at each step.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
class MemberChangeSimulationTest {
    private static final int SEED_COUNT = 12;
    private static final List<String> EXPECTED = List.of(
            "replace",
            "handover",
            "step-down",
            "firewall",
            "3 to 4",
            "4 to 5",
            "5 to 6",
            "6 to 7",
            "7 to 6",
            "6 to 5",
            "5 to 4",
            "4 to 3",
            "cancel",
            "cancel halfway",
            "lost machine",
            "LINGER",
            "EXIT");

    private final Set<String> coverage = new TreeSet<>();

    @TestFactory
    Stream<DynamicTest> shouldKeepEveryConfirmedBatchAndEndEveryChange() {
        LongStream seeds = Seeds.soakOr(Seeds.series(1, SEED_COUNT));
        return SeedTests.withCoverage(
                SeedTests.of(seeds, this::run),
                () -> assertTrue(coverage.containsAll(EXPECTED), "covered=" + coverage));
    }

    @ParameterizedTest
    @CsvSource({
        "ALL_UDP,false",
        "ALL_UDP,true",
        "LOG_PORT,false",
        "LOG_PORT,true",
        "ONE_MEMBER,false",
        "ONE_MEMBER,true",
        "LOG_PORT_OF_ONE_MEMBER,false"
    })
    @Full
    void shouldGiveNoVoteToAMachineBehindAFirewall(SimulatedFirewall.Rule rule, boolean isGrowth) throws Exception {
        long seed = rule.ordinal();
        new RaftSimulation(seed, EnumSet.allOf(Correction.class)).run(SimulatedMembers.MACHINES, 500, cluster -> {
            new SimulatedMembers(cluster, new Random(seed), new TreeSet<>()).changeBehindFirewall(rule, isGrowth);
            return 0;
        });
    }

    private void run(long seed) throws Exception {
        RaftSimulation simulation = new RaftSimulation(seed, EnumSet.allOf(Correction.class));
        RaftSimulation.Result result = simulation.runMemberChanges();
        if (Seeds.isReplay()) {
            Files.write(simulation.traceFile(), result.trace());
        }
        coverage.addAll(result.coverage());
    }
}
