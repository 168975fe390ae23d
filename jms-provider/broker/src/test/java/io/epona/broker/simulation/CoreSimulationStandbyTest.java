package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.scenario.ModelTestRunner;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** {@link CoreSimulationTest} with a {@linkplain ModelStandby standby site}, which takes over at most restarts. */
class CoreSimulationStandbyTest {
    private static final int SEED_COUNT = 16;

    private final WireCoverage coverage = new WireCoverage();
    private final ModelTestRunner check = new ModelTestRunner(
            setup -> new SimulationDriver(BrokerSimulation.withStandby(setup, coverage)),
            EnumSet.allOf(ModelTestFeature.class),
            CoreSimulationTest.OPERATIONS,
            Integer.getInteger("epona.shrinkTrials", CoreSimulationTest.SHRINK_TRIALS));

    /**
     * This trial bootstraps a compacted log, promotes it, restores its backup, and replays from before the bootstrap.
     */
    @Test
    @Full
    void shouldReportAHistoryGapInTheBackupOfABootstrappedSite() {
        check.run(Seeds.fixed(685_848_011_911L));
    }

    /** A limit dead-letters a message between two delayed sends that a route copies to the same queue. */
    @Test
    @Full
    void shouldAcceptADeadLetterBetweenDelayedSends() {
        check.run(Seeds.fixed(25_230_461_593L));
    }

    @TestFactory
    Stream<DynamicTest> shouldDoWhatTheModelPredictsAtWhicheverSiteServes() {
        return SeedTests.withCoverage(
                check.seedTests(2, SEED_COUNT),
                () -> assertEquals(EnumSet.allOf(ModelStandby.Event.class), coverage.siteEvents));
    }
}
