package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.broker.site.SiteProblem;
import io.epona.journal.Journal;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.RestartKind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** A primary that has filled its disk can be emptied, whatever its standby does. */
class SiteFullDiskTest {
    private static final ModelDestinationName KEPT = ModelDestinationName.queue("kept");
    private static final ModelDestinationName DRAINED = ModelDestinationName.queue("drained");
    private static final int[] LENGTHS = {300, 5_000, 40_000};
    private static final int STANDBY_TURNS = 100;

    /** By how much the manual says that the standby's disk must be larger. */
    private static final int EXTRA_SEGMENTS = 2;

    @Test
    void shouldCutOffAStandbyThatIsDownToMakeRoom() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.fixed(1), 14);
        SimulatedSites sites = disk.addStandby(0);
        sites.second.stop(RestartKind.KILL);
        disk.fill(List.of(DRAINED, DRAINED, KEPT), 5_000);

        disk.drain(DRAINED, 100);

        disk.assertAcceptsSends();
        assertEquals(SiteProblem.Kind.CUT_OFF, sites.first.problem());
        disk.assertLedgerBalances();
    }

    @Test
    void shouldLiftTheLimitOfShippedMarksWhileAFullDiskHasRoomForThat() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.fixed(1), 14);
        SimulatedSites sites = disk.addStandby(0);
        sites.second.stop(RestartKind.KILL);
        sites.idle(4_000);
        disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH);
        disk.settle();
        assertNotEquals(0, sites.first.lastDurableMark().orElseThrow().shippedSequence());

        disk.fill(List.of(KEPT), 5_000);

        assertEquals(0, sites.first.lastDurableMark().orElseThrow().shippedSequence());
    }

    @TestFactory
    Stream<DynamicTest> shouldBeFollowedWhileItIsFilledAndDrained() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, 3)), SiteFullDiskTest::fillAndDrain);
    }

    private static void fillAndDrain(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        FullDiskScenario disk = new FullDiskScenario(seed, random.nextInt(14, 24));
        SimulatedSites sites = disk.addStandby(EXTRA_SEGMENTS);
        followClosely(sites, disk.journal());
        disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH * random.nextInt(1, 5));
        disk.fill(
                random.nextBoolean() ? List.of(DRAINED) : List.of(DRAINED, DRAINED, KEPT),
                LENGTHS[random.nextInt(LENGTHS.length)]);
        disk.poll(random.nextInt(3_000));

        if (random.nextBoolean()) {
            disk.purge(DRAINED);
        } else {
            disk.drain(DRAINED, random.nextBoolean() ? 1 : 100);
        }

        disk.assertAcceptsSends();
        disk.switchOver(sites);
        disk.assertLedgerBalances();
    }

    /**
     * A pass over so small a disk can take less simulated time than the shortest pause between two polls, and would lap
     * any standby. A real pass lasts for many polls, so this standby polls whenever the primary has synced more.
     */
    private static void followClosely(SimulatedSites sites, Journal primary) {
        SimulatedSiteLink link = sites.linkFrom(sites.second);
        AtomicLong polledPosition = new AtomicLong();
        link.setMaxPollMs(1);
        sites.beforeEachTurn(() -> {
            if (polledPosition.getAndSet(primary.syncedPosition()) != primary.syncedPosition()) {
                link.pollAtOnce();
            }
            int turnsLeft = STANDBY_TURNS;
            while (turnsLeft > 0 && (sites.second.turn() || link.turn())) {
                turnsLeft--;
            }
        });
    }
}
