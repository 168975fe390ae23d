package io.epona.journal;

import static io.epona.journal.TestJournal.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.FsyncDeferral;
import io.epona.journal.segment.RecoveredJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.timing.JournalThreading;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal of a cluster node, without threads and on a clock that the test moves. */
class DeferredFsyncTest {
    private static final int VALUE_LENGTH = 2_000;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final ModelStore store = new ModelStore(true);
    private final ModelHistory history = new ModelHistory();
    private final TestJournal listener = new TestJournal();
    private final List<Throwable> failures = new ArrayList<>();
    private SegmentJournal journal;
    private long nowNs;
    private long version;

    @BeforeEach
    void open() throws Exception {
        listener.replaysUnsynced = true;
        listener.waitsForSpace = true;
        JournalConfig config = TestJournal.config().build();
        journal =
                SegmentJournal.open(config, disk, () -> {}, store, listener, new JournalThreading(false, () -> nowNs));
        store.attach(journal);
        history.reset(0, new TreeMap<>());
        // Uses up the spare that an idle journal has prepared.
        settle();
        runSegments(4);
    }

    @AfterEach
    void close() {
        disk.beforeEachChange(change -> {});
        if (listener.heardFailure == null) {
            journal.close();
        }
        assertTrue(failures.isEmpty(), () -> failures.size() + " recoveries failed, the first: " + failures.get(0));
    }

    @Test
    void shouldKeepMostOfConsumedSegmentsOffDisk() {
        long before = disk.forcedTotal();

        runSegments(20);

        long forced = disk.forcedTotal() - before;
        assertTrue(forced < 20 * SEGMENT_LENGTH / 5, "forced=" + forced);
        assertTrue(journal.syncedPosition() >= journal.oldestPosition());
        assertEquals(DiskFullSegmentReserve.COUNT, journal.maintenance().spareCount());
    }

    @Test
    void shouldSyncBacklogOnceItExceedsOneAndHalfSegments() {
        long start = journal.oldestPosition();
        appendUntil(start + SEGMENT_LENGTH * 5 / 4);
        assertTrue(journal.syncedPosition() < start + SEGMENT_LENGTH / 2);

        appendUntil(start + SEGMENT_LENGTH * 7 / 4);

        assertTrue(journal.syncedPosition() >= start + SEGMENT_LENGTH * 3 / 2);
    }

    @Test
    void shouldSyncSlowLogWithoutDeferring() {
        appendUntil(journal.oldestPosition() + SEGMENT_LENGTH / 2);
        nowNs += FsyncDeferral.STEP_NS;

        append();
        settle();

        assertEquals(journal.appendPosition(), journal.syncedPosition());
    }

    @Test
    void shouldSyncDeferredSegmentOnRequest() {
        finishSegment();

        journal.requestSync();
        settle();

        assertEquals(journal.appendPosition(), journal.syncedPosition());
        losePower(new Random(1), 0);
    }

    @Test
    void shouldRecoverAtEveryCrashPointOfDiscard() {
        Random random = new Random(Seeds.any());
        finishSegment();
        disk.beforeEachChange(change -> List.of(0, 30, 70, 100).forEach(percent -> losePower(random, percent)));

        runSegments(2);

        losePower(random, 0);
    }

    @Test
    void shouldRecoverAmongBacklogsCheckpointsPinsAndPauses() {
        Random random = new Random(Seeds.any());
        disk.beforeEachChange(change -> {
            if (random.nextInt(8) == 0) {
                losePower(random, random.nextInt(101));
            }
        });
        BooleanSupplier pin = null;
        for (int step = 0; step < Integer.getInteger("epona.steps", 4_000); step++) {
            int dice = random.nextInt(400);
            if (dice == 0 && pin == null) {
                pin = journal.pinSegments();
            } else if (dice < 10 && pin != null) {
                assertTrue(pin.getAsBoolean());
                pin = null;
            } else {
                step(dice, step % 1_000 < 750);
            }
        }
        store.verifyContents();
    }

    private void step(int dice, boolean isConsumed) {
        if (dice == 10) {
            nowNs += FsyncDeferral.STEP_NS;
        } else if (dice == 11) {
            journal.flush(DurabilityLevel.FSYNC);
        } else if (dice < 16) {
            store.stepCheckpoint();
        } else if (dice < 100) {
            append();
        } else if (dice < 140 && isConsumed) {
            reclaim();
        } else if (dice < 270) {
            journal.writer().poll();
        } else {
            journal.maintenance().poll();
        }
    }

    @Test
    void shouldKeepPinnedSegmentAndSyncIt() {
        String oldest = finishSegment();
        BooleanSupplier pin = journal.pinSegments();

        reclaim();
        settle();

        assertTrue(disk.list().contains(oldest));
        assertTrue(pin.getAsBoolean());
        assertEquals(journal.appendPosition(), journal.syncedPosition());
        losePower(new Random(1), 0);
    }

    @Test
    void shouldSyncSegmentThatCannotBeDeleted() {
        finishSegment();
        disk.failNextDirectoryChange(new IOException("Permission denied"));
        disk.beforeEachChange(change -> losePower(new Random(change), 0));

        reclaim();
        settle();

        assertEquals(journal.appendPosition(), journal.syncedPosition());
        losePower(new Random(1), 0);
    }

    /** The first fsync of a discard is that of the next segment, the second that of the directory. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldFailWithoutAdvancingIfFsyncOfDiscardFails(int changesBefore) {
        finishSegment();
        long synced = journal.syncedPosition();
        reclaim();
        journal.writer().poll();
        int[] changes = {0};
        disk.beforeEachChange(change -> {
            if (changes[0]++ == changesBefore) {
                disk.failNextForce(new IOException("Input/output error"));
            }
        });

        settle();

        assertNotNull(listener.heardFailure);
        assertEquals(synced, journal.syncedPosition());
        List.of(0, 50, 100).forEach(percent -> losePower(new Random(1), percent));
    }

    @Test
    void shouldReportDamageInSyncedRecordsAfterDiscard() {
        append();
        settle();
        SimulatedDisk after = disk.copy();
        String name = SegmentHeader.fileName(journal.oldestPosition());
        byte[] content = after.content(name);
        content[SegmentHeader.LENGTH + 100] ^= 1;
        after.put(name, content);

        assertThrows(JournalCorruptException.class, () -> TestJournal.recover(after));
    }

    @Test
    void shouldGiveSpareToSparseSegmentWhenDiskFills() {
        disk.failNextWrite(new IOException("No space left on device"));

        append();
        journal.writer().poll();

        assertFalse(journal.isWaitingForSpace());
        assertEquals(journal.appendPosition(), journal.durablePosition());
        assertEquals(DiskFullSegmentReserve.COUNT - 1, journal.maintenance().spareCount());
        assertNull(listener.heardFailure);
    }

    @Test
    void shouldUseSparesWhenSpaceIsLimited() {
        disk.limitTo(20L * SEGMENT_LENGTH);

        runSegments(10);

        assertEquals(DiskFullSegmentReserve.COUNT, journal.maintenance().recycledSpareCount());
    }

    /** Recovery must find a former state of the store that has all that was synced. The owner replays the rest. */
    private void losePower(Random random, int keepPercent) {
        ModelStore found = new ModelStore(true);
        SimulatedDisk after =
                disk.afterCrash(new SimulatedDisk.Crash(random, keepPercent, random.nextBoolean() ? 512 : 4096));
        try {
            RecoveredJournal recovered =
                    new JournalRecovery(after, TestJournal.config().build(), found).run();
            recovered.file().close();
            history.verify(recovered.endPosition(), journal.syncedPosition(), found.values);
        } catch (Exception | AssertionError e) {
            failures.add(e);
        }
    }

    private void runSegments(int count) {
        for (int i = 0; i < count; i++) {
            finishSegment();
            reclaim();
            settle();
        }
    }

    /** Appends until the only segment is finished, and returns its name. */
    private String finishSegment() {
        appendUntil(journal.oldestPosition() + SEGMENT_LENGTH);
        return SegmentHeader.fileName(journal.oldestPosition());
    }

    private void appendUntil(long position) {
        while (journal.appendPosition() <= position) {
            append();
            settle();
        }
    }

    /** A group that replaces a value, and now and then a small one that lives for longer than a segment. */
    private void append() {
        version++;
        store.put(version % 2, version, VALUE_LENGTH, false);
        store.put(version % 50 == 0 ? 2 : 3, version, 10, true);
        flush();
    }

    private void reclaim() {
        store.reclaim();
        flush();
    }

    private void flush() {
        history.add(journal.appendPosition(), store.values);
        journal.flush(DurabilityLevel.OS);
    }

    private void settle() {
        for (int quiet = 0; quiet < 8; quiet++) {
            if (journal.writer().poll() | journal.maintenance().poll()) {
                quiet = 0;
            }
        }
    }
}
