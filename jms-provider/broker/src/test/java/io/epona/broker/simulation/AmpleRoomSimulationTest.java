package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.SimulatedStore;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The disk usage and writes of a log that grows beyond twice its live data, because the free space looks ample. */
class AmpleRoomSimulationTest {
    private static final ModelDestinationName BACKLOG = ModelDestinationName.queue("backlog");
    private static final ModelDestinationName STREAM = ModelDestinationName.queue("stream");
    private static final int[] LENGTHS = {300, 5_000, 40_000};

    private FullDiskScenario disk;
    private SimulatedStore store;

    private void start(long seed, int segments) {
        disk = new FullDiskScenario(seed, segments);
        store = disk.simulation().broker.site().store();
    }

    /** The simulated pipeline has no timers, so it runs after each segment. */
    private void stream(int segments) {
        for (int i = 0; i < segments; i++) {
            disk.stream(STREAM, 1);
            disk.settle();
        }
    }

    static LongStream seeds() {
        return Seeds.soakOr(Seeds.series(1, 6));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldAcceptEverySendWithinAnUndetectedQuota(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        int backlogSegments = random.nextInt(2, 10);
        // A pass may copy the whole backlog before a segment is removed. Only a real journal can wait for that.
        start(seed, 3 * (backlogSegments + 1) + 6 + random.nextInt(1 << random.nextInt(5)));
        store.hideCapacity();
        disk.store(List.of(BACKLOG), LENGTHS[random.nextInt(LENGTHS.length)], (long) backlogSegments * SEGMENT_LENGTH);

        // Each restart forgets that there is a quota.
        for (int round = 0; round < 3; round++) {
            stream(random.nextInt(6 * backlogSegments));
            disk.restart();
        }

        disk.assertLedgerBalances();
    }

    @Test
    void shouldShortenTheLogOnceItHasMetAnUndetectedQuota() {
        start(Seeds.any(), 32);
        store.hideCapacity();
        disk.store(List.of(BACKLOG), 5_000, 8L * SEGMENT_LENGTH);

        stream(40);

        assertFalse(disk.journal().isFreeSpaceExpendable());
        assertTrue(store.usedSpace() <= (2 * 8 + 7L) * SEGMENT_LENGTH, () -> "used=" + store.usedSpace());
    }

    @Test
    void shouldRecycleSegmentsInsteadOfZeroFillingNewOnesOnceABacklogWasCopied() {
        start(Seeds.fixed(3), 100);
        assertTrue(store.config().spareSegments() >= 2, "the journal recycles as many segments as by default");
        disk.store(List.of(BACKLOG), 5_000, 4L * SEGMENT_LENGTH);
        stream(25);
        long position = disk.journal().appendPosition();
        long writtenBefore = store.writtenLength();

        stream(40);

        double written = (store.writtenLength() - writtenBefore)
                / (double) (disk.journal().appendPosition() - position);
        assertTrue(written < 1.25, "written=" + written);
    }

    @Test
    void shouldFreeTheGarbageAndTheExtraSparesOnceTheBacklogIsGone() {
        start(Seeds.any(), 100);
        disk.store(List.of(BACKLOG), 5_000, 4L * SEGMENT_LENGTH);
        stream(25);
        assertTrue(store.usedSpace() > 25L * SEGMENT_LENGTH, () -> "used=" + store.usedSpace());

        disk.purge(BACKLOG);
        disk.settle();

        assertTrue(store.usedSpace() <= 7L * SEGMENT_LENGTH, () -> "used=" + store.usedSpace());
    }
}
