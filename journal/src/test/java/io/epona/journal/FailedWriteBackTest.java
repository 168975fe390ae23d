package io.epona.journal;

import static io.epona.journal.Await.await;
import static io.epona.journal.TestJournal.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.RecoveredJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.logging.FileErrors;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery after an fsync has failed: the page cache has bytes that the disk lacks, and no fsync writes them. */
class FailedWriteBackTest {
    private static final String FIRST = SegmentHeader.fileName(0);
    private static final String SECOND = SegmentHeader.fileName(SEGMENT_LENGTH);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final IOException error = new IOException("Input/output error");

    private TestJournal openWithConfirmedRecord() throws Exception {
        TestJournal test = TestJournal.open(disk);
        await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "spare segments");
        await(() -> disk.list().contains(SECOND), "next segment");
        test.appendGroup(40_000);
        test.flushAndAwait();
        return test;
    }

    /** Returns a confirmed record, and a second one in this file whose fsync has failed. */
    private List<ExpectedRecord> failFsync(String file) throws Exception {
        TestJournal test = openWithConfirmedRecord();
        disk.failForcesOf(file, error);
        test.appendGroup(file.equals(FIRST) ? 10_000 : 30_000);
        test.journal().flush(DurabilityLevel.FSYNC);
        await(() -> test.heardFailure != null, "failure");
        assertThrows(JournalFailedException.class, test::close);
        disk.forgetFailures();
        return test.appended;
    }

    private static SimulatedDisk.Crash keepingNothing() {
        return new SimulatedDisk.Crash(new Random(0), 0, 512);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SEGMENT_LENGTH})
    void shouldKeepWhatIsConfirmedAfterARestart(int base) throws Exception {
        List<ExpectedRecord> written = failFsync(SegmentHeader.fileName(base));

        try (TestJournal restarted = TestJournal.open(disk)) {
            restarted.appendGroup(100);
            restarted.flushAndAwait();

            assertEquals(written, restarted.recovered);
            assertEquals(restarted.all(), TestJournal.recover(disk.afterCrash(keepingNothing())));
        }
    }

    @Test
    void shouldRewriteAFinishedSegmentWhoseBackgroundFsyncHasFailed() throws Exception {
        TestJournal test = openWithConfirmedRecord();
        disk.failForcesOf(FIRST, error);
        test.appendGroup(20_000);
        test.appendGroup(20_000);
        test.journal().flush(DurabilityLevel.OS);
        await(() -> test.journal().durablePosition() > SEGMENT_LENGTH, "write");
        assertThrows(JournalFailedException.class, test::close);
        disk.forgetFailures();

        assertEquals(test.appended, TestJournal.recover(disk));

        assertEquals(test.appended, TestJournal.recover(disk.afterCrash(keepingNothing())));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SEGMENT_LENGTH})
    void shouldSurviveAPowerLossAtAnyPointOfTheRewrite(int base) throws Exception {
        List<ExpectedRecord> written = failFsync(SegmentHeader.fileName(base));
        Random random = new Random(Seeds.any());
        List<SimulatedDisk> images = new ArrayList<>();
        disk.beforeEachChange(_ -> {
            for (int i = 0; i < 20; i++) {
                images.add(disk.afterCrash(SimulatedDisk.Crash.any(random)));
            }
        });

        TestJournal.recover(disk);

        assertFalse(images.isEmpty());
        for (SimulatedDisk image : images) {
            List<ExpectedRecord> found = TestJournal.recover(image);
            assertEquals(written.subList(0, Math.max(1, found.size())), found);
        }
    }

    @Test
    void shouldRewriteAgainIfTheRewriteHasFailed() throws Exception {
        List<ExpectedRecord> written = failFsync(SECOND);
        disk.failForcesOf(SECOND, error);
        assertThrows(JournalOpenException.class, () -> TestJournal.open(disk));
        disk.forgetFailures();

        assertEquals(written, TestJournal.recover(disk));

        assertEquals(written, TestJournal.recover(disk.afterCrash(keepingNothing())));
    }

    @Test
    void shouldNotStartIfAnUnwrittenPageIsEvictedAfterItWasRead() throws Exception {
        List<ExpectedRecord> written = failFsync(FIRST);
        SimulatedDisk stored = disk.afterCrash(keepingNothing());
        JournalRecoveryHandler evicting = record -> {
            if (record.position() == written.get(1).position()) {
                disk.put(FIRST, stored.content(FIRST));
            }
        };

        IOException e = assertThrows(
                IOException.class,
                () -> new JournalRecovery(disk, TestJournal.config().build(), evicting).run());

        assertTrue(e.getMessage().startsWith("unsynced records were lost"), e::getMessage);
        assertEquals(written.subList(0, 1), TestJournal.recover(disk));
    }

    @Test
    void shouldNotResurrectATornTailWhoseZerosHaveFailed() throws Exception {
        TestJournal test = openWithConfirmedRecord();
        int end = (int) test.journal().appendPosition();
        test.appendGroup(5_000);
        test.appendGroup(5_000);
        test.flushAndAwait();
        byte[] torn = disk.content(FIRST);
        test.close();
        Arrays.fill(torn, end, end + 512, (byte) 0);
        SimulatedDisk after = new SimulatedDisk();
        after.put(FIRST, torn);
        // The first fsync that has zeros to write fails.
        after.beforeEachChange(_ -> {
            if (after.content(FIRST)[end + 1_000] == 0) {
                after.failForcesOf(FIRST, error);
            }
        });
        assertThrows(IOException.class, () -> TestJournal.recover(after));
        after.beforeEachChange(_ -> {});
        after.forgetFailures();

        assertEquals(test.appended.subList(0, 1), TestJournal.recover(after));

        byte[] stored = after.afterCrash(keepingNothing()).content(FIRST);
        assertArrayEquals(new byte[SEGMENT_LENGTH - end], Arrays.copyOfRange(stored, end, SEGMENT_LENGTH));
    }

    @Test
    void shouldRewriteOnlyWhatIsNotProvenToBeSynced() throws Exception {
        TestJournal test = openWithConfirmedRecord();
        test.appendGroup(100);
        test.flushAndAwait();
        SimulatedDisk killed = disk.copy();
        test.close();
        byte[] before = killed.content(FIRST);
        // Only the cache has this byte of the first record, which the second batch shows to be synced.
        byte[] stored = before.clone();
        stored[20_000]++;
        killed.put(FIRST, stored);
        try (DiskFile file = killed.open(FIRST)) {
            file.write(20_000, ByteBuffer.wrap(before, 20_000, 1));
        }
        killed.failWriteBack(keepingNothing());

        assertEquals(test.appended, TestJournal.recover(killed));

        assertArrayEquals(stored, killed.afterCrash(keepingNothing()).content(FIRST));
    }

    @Test
    void shouldNameASegmentInAnErrorByItsPresentName(@TempDir Path directory) throws Exception {
        JournalConfig config = TestJournal.config().build();
        RecoveredJournal created = new JournalRecovery(new FileSystemDirectory(directory), config, _ -> {}).run();

        try (DiskFile file = created.file()) {
            IOException e = assertThrows(IOException.class, () -> file.write(Long.MAX_VALUE, ByteBuffer.allocate(1)));

            assertTrue(FileErrors.describe(e).contains(FIRST), e::toString);
        }
    }

    /** Returns the disk of a killed process whose second segment has this many confirmed records, and this header. */
    private SimulatedDisk withSecondHeader(int count, boolean isUnstarted) throws Exception {
        try (TestJournal test = openWithConfirmedRecord()) {
            byte[] header = isUnstarted ? disk.content(SECOND) : new byte[SegmentHeader.LENGTH];
            for (int i = 0; i < count; i++) {
                test.appendGroup(i == 0 ? 30_000 : 100);
                test.flushAndAwait();
            }
            byte[] second = disk.content(SECOND);
            System.arraycopy(header, 0, second, 0, SegmentHeader.LENGTH);
            SimulatedDisk damaged = new SimulatedDisk();
            damaged.put(FIRST, disk.content(FIRST));
            damaged.put(SECOND, second);
            return damaged;
        }
    }

    private static void assertReportsSecondSegment(SimulatedDisk damaged) {
        assertEquals(
                SECOND,
                assertThrows(JournalCorruptException.class, () -> TestJournal.recover(damaged))
                        .file());
        assertEquals(
                SECOND,
                assertThrows(JournalCorruptException.class, () -> ReadOnlyJournalInspector.open(damaged))
                        .file());
        assertEquals(0, damaged.changeCount());
    }

    @Test
    void shouldReportASyncedSegmentWhoseHeaderSaysThatItHasNotBegun() throws Exception {
        assertReportsSecondSegment(withSecondHeader(2, true));
    }

    @Test
    void shouldReportASegmentWithOneRecordAndNoHeader() throws Exception {
        assertReportsSecondSegment(withSecondHeader(1, false));
    }
}
