package io.epona.broker.simulation;

import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.scenario.ModelTestRunner;
import java.util.EnumSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** More seeds of {@link CoreSimulationTest}, which its coverage does not need. */
@Full
class CoreSimulationMoreSeedsTest {
    private static final int SEED_COUNT = 50;

    private final WireCoverage coverage = new WireCoverage();
    private final ModelTestRunner check = new ModelTestRunner(
            setup -> new SimulationDriver(setup, coverage),
            EnumSet.allOf(ModelTestFeature.class),
            CoreSimulationTest.OPERATIONS,
            CoreSimulationTest.SHRINK_TRIALS);

    @Test
    void shouldCompactRecordsOfHalfASegmentOnAFullDisk() {
        check.run(Seeds.fixed(1988174712880860955L));
    }

    @Test
    void shouldNotRepeatAPassOverAFullDiskForItsOwnRecords() {
        check.run(Seeds.fixed(111_855_648_110L));
        check.run(Seeds.fixed(111_855_648_412L));
    }

    @Test
    void shouldLetADivertedSendWaitForTheJournalAfterOthersHaveTimedOut() {
        check.run(Seeds.fixed(81_637_181_923L));
    }

    @Test
    void shouldNotKeepCopyingTheBodiesThatAPreparedBranchHasLostInARestart() {
        check.run(Seeds.fixed(81_637_182_469L));
    }

    @Test
    void shouldMarkNoNewMessageAsRedeliveredAfterAClockStep() {
        check.run(Seeds.fixed(81_637_182_717L));
    }

    @Test
    void shouldAttachAgainAfterAResumingClientHasClosedItsFirstConsumer() {
        check.run(Seeds.fixed(81_637_182_564L));
    }

    @Test
    void shouldLeaveALeaderIdleWhileItKeepsAnUnusedDestination() {
        check.run(Seeds.fixed(101_574_497_038L));
    }

    @Test
    void shouldWaitForRoomToRewriteAScheduleThatIsLargerThanASegment() {
        check.run(Seeds.fixed(717_525_729_408L));
    }

    @Test
    void shouldWaitForRoomToRewriteALargePreparedBranch() {
        check.run(Seeds.fixed(262_788_683_833L));
    }

    @Test
    void shouldWaitForRoomToRewriteDestinationsWithLongProperties() {
        check.run(Seeds.fixed(524_313_243_468L));
    }

    @Test
    void shouldNotRetainHistoryThatAnEarlierLeaderHasDropped() {
        check.run(Seeds.fixed(717_525_729_670L));
    }

    @Test
    void shouldBackUpASegmentThatFillsUpAfterTheSnapshot() {
        check.run(Seeds.fixed(114_671_772_916L));
    }

    @TestFactory
    Stream<DynamicTest> shouldDoWhatTheModelPredicts() {
        LongStream seeds = LongStream.rangeClosed(1, SEED_COUNT).map(seed -> CoreSimulationTest.SEED_COUNT + seed);
        return SeedTests.of(
                Seeds.soakOr(Seeds.each(seeds)),
                seed -> check.run(seed, seed > CoreSimulationTest.SEED_COUNT + SEED_COUNT));
    }
}
