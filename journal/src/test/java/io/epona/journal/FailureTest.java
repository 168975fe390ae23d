package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.timing.JournalThreading;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class FailureTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final IOException error = new IOException("Input/output error");

    private TestJournal openWithOneDurableGroup() throws Exception {
        TestJournal journal = TestJournal.open(disk);
        // Wait until the spare segments are prepared, so that the injected error does not hit them.
        await(() -> journal.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "spare segments");
        journal.appendGroup(100);
        journal.flushAndAwait();
        return journal;
    }

    private void assertFails(TestJournal journal) {
        long durablePosition = journal.journal().durablePosition();
        journal.appendGroup(100);
        journal.journal().flush(DurabilityLevel.FSYNC);

        await(() -> journal.heardFailure != null, "failure");

        assertSame(error, journal.heardFailure.getCause());
        assertEquals(durablePosition, journal.journal().durablePosition());
        assertEquals(durablePosition, journal.heardPosition);
        JournalFailedException e = assertThrows(
                JournalFailedException.class, () -> journal.journal().claim(1, 0, 1));
        assertSame(journal.heardFailure, e.getCause());
        assertThrows(JournalFailedException.class, journal::close);
        journal.close();
        assertEquals(durablePosition, journal.heardPosition);
    }

    @Test
    void shouldNotReportDurabilityAfterAFailedFsync() throws Exception {
        TestJournal journal = openWithOneDurableGroup();
        disk.failNextForce(error);

        assertFails(journal);
    }

    @Test
    void shouldNotReportDurabilityAfterAFailedWrite() throws Exception {
        TestJournal journal = openWithOneDurableGroup();
        disk.failNextWrite(error);

        assertFails(journal);
        assertEquals(journal.appended.subList(0, 1), TestJournal.recover(disk));
    }

    @Test
    void shouldAlsoFailWhenSyncingOnTheOwnerThread() throws Exception {
        TestJournal journal = openWithOneDurableGroup();
        // A background thread syncs until syncs have been fast for a while.
        await(() -> isSyncedHere(journal), "a sync on the owner's thread");
        disk.failNextForce(error);
        journal.appendGroup(100);
        ExpectedRecord last = journal.appended.getLast();

        assertFalse(journal.journal().flushInline(DurabilityLevel.FSYNC));

        await(() -> journal.heardFailure != null, "failure");
        assertSame(error, journal.heardFailure.getCause());
        assertTrue(journal.journal().durablePosition() <= last.position());
        assertThrows(JournalFailedException.class, () -> journal.journal().claim(1, 0, 1));
        assertThrows(JournalFailedException.class, journal::close);
    }

    private static boolean isSyncedHere(TestJournal journal) {
        journal.appendGroup(1);
        boolean isHere = journal.journal().flushInline(DurabilityLevel.FSYNC);
        if (!isHere) {
            journal.flushAndAwait();
        }
        return isHere;
    }

    @Test
    void shouldStayFailedEvenIfAnFsyncRetryWouldSucceed() throws Exception {
        TestJournal journal = openWithOneDurableGroup();
        disk.failNextForce(error);
        journal.appendGroup(100);
        journal.journal().flush(DurabilityLevel.FSYNC);
        await(() -> journal.heardFailure != null, "failure");

        assertFalse(journal.journal().flushInline(DurabilityLevel.FSYNC));
        journal.journal().flush(DurabilityLevel.OS);
        assertThrows(JournalFailedException.class, journal::close);

        assertTrue(
                journal.journal().durablePosition() <= journal.appended.get(1).position());
        // The data of the failed fsync is lost: a retry would have falsely reported success.
        SimulatedDisk after = disk.afterCrash(new SimulatedDisk.Crash(new java.util.Random(1), 100, 512));
        assertEquals(journal.appended.subList(0, 1), TestJournal.recover(after));
    }

    @Test
    void shouldReportAnUnreadableRecordAndContinue() throws Exception {
        try (TestJournal journal = openWithOneDurableGroup()) {
            for (int i = 0; i < 3; i++) {
                // Evicts the first record from memory.
                journal.appendGroup(10_000);
                journal.flushAndAwait();
            }
            long position = journal.appended.getFirst().position();
            disk.failReadsOf(SegmentHeader.fileName(0), error);
            JournalFailedException e = assertThrows(JournalFailedException.class, () -> journal.read(position));
            assertSame(error, e.getCause());
            assertFalse(e.isDamage());
            JournalCursor cursor =
                    journal.journal().cursor(position, journal.journal().appendPosition());
            assertThrows(JournalFailedException.class, () -> cursor.next(new JournalRecordView()));

            disk.forgetFailures();
            journal.appendGroup(10);
            journal.flushAndAwait();
            journal.assertReadsAll();
        }
    }

    @Test
    void shouldNotTakeAFailedReadForDamageWhenVerifyingASegment() throws Exception {
        try (TestJournal journal = openWithOneDurableGroup()) {
            long position = journal.appended.getFirst().position();
            disk.failReadsOf(SegmentHeader.fileName(0), error);
            assertSame(error, assertThrows(IOException.class, journal.journal().records(position)::verify));

            disk.forgetFailures();
            assertTrue(journal.journal().records(position).verify());
        }
    }

    @Test
    void shouldFailWhenASegmentCannotBeSyncedInTheBackground() throws Exception {
        TestJournal journal = openWithOneDurableGroup();
        journal.appendGroup(40_000);
        journal.journal().flush(DurabilityLevel.OS);
        long written = journal.journal().appendPosition();
        await(() -> journal.journal().durablePosition() == written, "written");
        synchronized (disk) {
            disk.failForcesOf(SegmentHeader.fileName(0), error);
        }
        journal.appendGroup(40_000);
        journal.journal().flush(DurabilityLevel.OS);
        journal.appendGroup(40_000);
        journal.journal().flush(DurabilityLevel.FSYNC);

        await(() -> journal.heardFailure != null, "failure");

        assertTrue(journal.journal().syncedPosition() <= journal.appended.get(1).position());
        assertThrows(JournalFailedException.class, journal::close);
    }

    @Test
    void shouldReportAFailedLastSyncOnClose() throws Exception {
        TestJournal journal = openWithOneDurableGroup();
        disk.failNextForce(error);
        journal.appendGroup(1);

        assertThrows(JournalFailedException.class, journal::close);
    }

    @Test
    void shouldFailAndKeepExistingDataWhenTheDiskIsFull() throws Exception {
        disk.limitTo(TestJournal.SEGMENT_LENGTH + 10_000);
        TestJournal journal = TestJournal.open(disk);
        journal.appendGroup(40_000);
        journal.flushAndAwait();

        journal.appendGroup(40_000);
        journal.journal().flush(DurabilityLevel.FSYNC);
        await(() -> journal.heardFailure != null, "failure");

        String message = journal.heardFailure.getCause().getMessage();
        assertTrue(
                message.startsWith("cannot prepare a segment: directory=simulated length=65536 usableSpace="), message);
        assertThrows(JournalFailedException.class, journal::close);
        assertEquals(journal.appended.subList(0, 1), TestJournal.recover(disk));
    }

    @Test
    void shouldContinueIfSpaceIsFreedBeforeTheNextSegmentIsNeeded() throws Exception {
        disk.limitTo(TestJournal.SEGMENT_LENGTH + 10_000);
        try (TestJournal journal = TestJournal.open(disk)) {
            journal.appendGroup(40_000);
            journal.flushAndAwait();
            disk.limitTo(Long.MAX_VALUE);

            journal.appendGroup(40_000);
            journal.flushAndAwait();

            journal.assertReadsAll();
        }
    }

    @Test
    void shouldFailWhenTheListenerThrows() throws Exception {
        Error thrown = new AssertionError("listener");
        boolean[] hasFailed = new boolean[1];
        DurabilityListener listener = new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                throw thrown;
            }

            @Override
            public void onFailed(Throwable cause) {
                hasFailed[0] = cause.getCause() == thrown;
            }
        };
        SegmentJournal journal = SegmentJournal.open(
                TestJournal.config().build(), disk, () -> {}, _ -> {}, listener, JournalThreading.THREADED);
        journal.claim(1, 0, 0);
        journal.commit(true);
        journal.flush(DurabilityLevel.FSYNC);

        assertThrows(JournalFailedException.class, journal::close);

        assertTrue(hasFailed[0]);
    }
}
