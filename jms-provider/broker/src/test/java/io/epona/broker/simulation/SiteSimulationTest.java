package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.epona.broker.settings.SiteSettings;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.LoggerFactory;

/**
 * Two sites under {@linkplain SiteFaults overlapping faults}. Whichever serves must have the contents that the
 * {@link SiteLedger} expects.
 */
class SiteSimulationTest {
    private static final int SEED_COUNT = 20;
    private static final int ROUNDS = 4;
    private static final int STEPS = 100;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.epona");
    private final Set<String> coverage = new TreeSet<>();

    @BeforeEach
    void hideWarnings() {
        logger.setLevel(Level.ERROR);
    }

    @AfterEach
    void showWarnings() {
        logger.setLevel(null);
    }

    @TestFactory
    Stream<DynamicTest> shouldKeepOnePrimaryAndLoseOnlyWhatFollowsTheMarkOfAForcedPromotion() {
        return SeedTests.withCoverage(
                SeedTests.of(Seeds.soakOr(Seeds.series(2, SEED_COUNT)), this::run),
                () -> assertTrue(
                        coverage.containsAll(List.of(
                                "stop when STOPPING",
                                "stop when SEALED",
                                "stop when DEMOTED",
                                "stop when DRAINING",
                                "two primaries",
                                "loss",
                                "promotion of STANDBY",
                                "reseed when FENCED")),
                        coverage::toString));
    }

    private void run(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        SiteScenario scenario = new SiteScenario(seed, SiteSettings.DEFAULT, random.nextInt(3) == 0, seed % 2 == 0);
        scenario.write(random.nextInt(6));
        SiteFaults faults = new SiteFaults(scenario, random, coverage);
        for (int round = 0; round < ROUNDS; round++) {
            faults.begin();
            work(scenario, faults, random);
            connect(scenario, faults, faults.converge());
        }
        SimulatedSite former = faults.converge();
        scenario.assertSwitchesOver(former);
        scenario.assertDrains(scenario.sites.partnerOf(former));
        scenario.assertWaitsForItsFence(scenario.sites.partnerOf(former), faults.anyResponse());
    }

    private void work(SiteScenario scenario, SiteFaults faults, Random random) {
        boolean isConnected = false;
        for (int step = 0; step < STEPS; step++) {
            SimulatedSite site = faults.anySite();
            try {
                if (site.isServing() && (!isConnected || random.nextInt(20) == 0)) {
                    connect(scenario, faults, site);
                    isConnected = true;
                } else if (isConnected) {
                    scenario.transact();
                } else {
                    scenario.sites.idle(random.nextInt(500));
                }
            } catch (SimulatedNode.SiteLostException _) {
                isConnected = false;
            }
        }
    }

    private void connect(SiteScenario scenario, SiteFaults faults, SimulatedSite site) {
        if (!scenario.connect(site)) {
            coverage.add("loss");
            assertTrue(faults.mayHaveDiverged(), () -> "confirmed transaction is lost" + scenario.sites);
        }
    }
}
