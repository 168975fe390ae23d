package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.testing.Extended;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class ReclaimTest {
    private static final int SEGMENT_LENGTH = TestJournal.SEGMENT_LENGTH;
    private static final int BODY_LENGTH = 20_000;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Three records to a segment. */
    private static void appendSegments(TestJournal journal, int count) {
        for (int i = 0; i < count * 3; i++) {
            journal.appendGroup(BODY_LENGTH);
        }
    }

    /** A new write buffer evicts the durable ones. The last one has up to an eighth of its record's length to spare. */
    private static void evictFromMemory(TestJournal journal) throws Exception {
        journal.flushAndAwait();
        journal.appendGroup(BODY_LENGTH / 8);
        journal.flushAndAwait();
    }

    private static List<ExpectedRecord> walk(TestJournal journal, long position, long limit) {
        List<ExpectedRecord> found = new ArrayList<>();
        JournalRecordView view = new JournalRecordView();
        JournalCursor cursor = journal.journal().cursor(position, limit);
        while (cursor.next(view)) {
            found.add(ExpectedRecord.of(view));
        }
        return found;
    }

    private boolean exists(long base) {
        return disk.list().contains(SegmentHeader.fileName(base));
    }

    @Test
    void shouldCountWhatIsRetainedInEachSegment() throws Exception {
        try (TestJournal test = TestJournal.open(disk)) {
            SegmentJournal journal = test.journal();
            assertEquals(journal.oldestPosition(), journal.oldestEndPosition());
            appendSegments(test, 2);
            long first = test.appended.get(0).position();
            long later = test.appended.get(4).position();
            assertEquals(SEGMENT_LENGTH, journal.oldestEndPosition());
            assertFalse(journal.isOldestRetained());

            journal.retain(first, 100);
            journal.retain(first, 50);
            journal.retain(later, 7);
            journal.retain(first, 0);
            assertEquals(3, journal.referenceCount(first));

            assertEquals(157, journal.liveLength());
            journal.release(first, 100);
            journal.release(first, 50);
            assertTrue(journal.isOldestRetained());
            assertThrows(IllegalStateException.class, () -> journal.dropBefore(SEGMENT_LENGTH));
            journal.release(first, 0);
            assertFalse(journal.isOldestRetained());
            assertThrows(IllegalStateException.class, () -> journal.release(first, 1));
            assertEquals(7, journal.liveLength());
            assertEquals(journal.appendPosition(), journal.logLength());
        }
    }

    @Test
    void shouldKeepTheCreationTimeOfASegmentThroughARestart() throws Exception {
        AtomicLong nowMs = new AtomicLong();
        JournalConfig config = TestJournal.config()
                .clock(() -> Instant.ofEpochMilli(nowMs.incrementAndGet()))
                .build();
        JournalSegment before;
        try (TestJournal test = TestJournal.open(disk, config)) {
            appendSegments(test, 2);
            before = test.journal().segment(SEGMENT_LENGTH);
        }
        try (TestJournal test = TestJournal.open(disk, config)) {
            assertEquals(before, test.journal().segment(SEGMENT_LENGTH));
        }
    }

    @Test
    void shouldReportWhenASegmentWasStarted() throws Exception {
        AtomicLong nowMs = new AtomicLong(1_000);
        JournalConfig config = TestJournal.config()
                .clock(() -> Instant.ofEpochMilli(nowMs.get()))
                .build();
        try (TestJournal test = TestJournal.open(disk, config)) {
            appendSegments(test, 1);
            nowMs.set(2_000);
            appendSegments(test, 1);

            assertEquals(1_000, test.journal().segment(SEGMENT_LENGTH - 1).createdMs());
            assertEquals(2_000, test.journal().segment(SEGMENT_LENGTH).createdMs());
            assertThrows(IllegalArgumentException.class, () -> test.journal().segment(2 * SEGMENT_LENGTH));
        }
        nowMs.set(3_000);
        try (TestJournal test = TestJournal.open(disk, config)) {
            assertEquals(1_000, test.journal().segment(0).createdMs());
            assertEquals(2_000, test.journal().segment(SEGMENT_LENGTH).createdMs());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDropOldSegmentsOnceAllIsSynced(DurabilityLevel level) throws Exception {
        JournalConfig config = TestJournal.config().spareSegments(1).build();
        List<ExpectedRecord> rest;
        try (TestJournal test = TestJournal.open(disk, config)) {
            SegmentJournal journal = test.journal();
            appendSegments(test, 4);
            journal.dropBefore(2 * SEGMENT_LENGTH);

            assertEquals(2 * SEGMENT_LENGTH, journal.oldestPosition());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> test.read(test.appended.getFirst().position()));
            journal.flush(level);
            await(() -> journal.syncedPosition() == journal.appendPosition(), "sync");
            await(() -> !exists(SEGMENT_LENGTH), "drop");

            assertFalse(exists(0));
            rest = test.appended.subList(6, test.appended.size());
            assertEquals(rest, walk(test, journal.oldestPosition(), journal.appendPosition()));
        }
        assertEquals(rest, TestJournal.recover(disk));
    }

    @Test
    void shouldNeverDropTheNewestSegment() throws Exception {
        try (TestJournal test = TestJournal.open(disk)) {
            appendSegments(test, 1);
            test.journal().dropBefore(Long.MAX_VALUE);
            assertEquals(0, test.journal().oldestPosition());
            test.flushAndAwait();
            test.assertReadsAll();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void shouldKeepTheConfiguredNumberOfSpareSegments(int spareSegments) throws Exception {
        JournalConfig config = TestJournal.config().spareSegments(spareSegments).build();
        // Recycled segments replace the preallocated spares, except the one already named as the next segment.
        int expected = Math.max(DiskFullSegmentReserve.COUNT, spareSegments == 0 ? 0 : spareSegments + 1);
        try (TestJournal test = TestJournal.open(disk, config)) {
            appendSegments(test, 5);
            test.flushAndAwait();
            await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
            test.journal().dropBefore(4 * SEGMENT_LENGTH);
            await(() -> !exists(3 * SEGMENT_LENGTH), "drop");
            await(() -> test.journal().maintenance().recycledSpareCount() == spareSegments, "recycled spares");
            await(() -> test.journal().maintenance().spareCount() == expected, "spares");
        }
        assertEquals(
                expected,
                disk.list().stream().filter(SpareSegmentPool::isFileName).count());
        TestJournal.open(disk, config).close();
        assertTrue(disk.list().stream().filter(SpareSegmentPool::isFileName).count() >= spareSegments);
        JournalConfig longer = TestJournal.config().segmentLength(68 * 1024).build();
        // While the journal is open, a spare may be in the middle of becoming a segment.
        TestJournal.open(disk, longer).close();
        assertTrue(disk.list().stream()
                .filter(SpareSegmentPool::isFileName)
                .allMatch(name -> disk.content(name).length == longer.segmentLength()));
    }

    @Test
    void shouldOverwriteRecycledSegmentsAndIgnoreTheirStaleRecords() throws Exception {
        List<ExpectedRecord> expected = List.of();
        for (int round = 0; round < 8; round++) {
            try (TestJournal test = TestJournal.open(disk)) {
                assertEquals(expected, test.recovered);
                appendSegments(test, 2);
                test.flushAndAwait();
                long end = test.journal().appendPosition() / SEGMENT_LENGTH * SEGMENT_LENGTH;
                test.journal().dropBefore(end);
                await(() -> !exists(end - SEGMENT_LENGTH), "drop");
                test.appendGroup(round);
                expected = test.all().stream().filter(e -> e.position() >= end).toList();
            }
            ReadOnlyJournalInspector inspection = ReadOnlyJournalInspector.open(disk);
            JournalEndState end = inspection.read(new NoDamageListener());
            assertTrue(end.isClosed(), end::toString);
        }
        assertTrue(SegmentHeader.decode(header(newest())).isRecycled());
        assertTrue(disk.list().stream().noneMatch(name -> name.endsWith(".set-aside")));
    }

    private String newest() {
        return disk.list().stream()
                .filter(SegmentHeader::isFileName)
                .max(String::compareTo)
                .orElseThrow();
    }

    private byte[] header(String name) {
        return java.util.Arrays.copyOf(disk.content(name), SegmentHeader.MAX_LENGTH);
    }

    @Test
    void shouldSetAsideOnlyTheTornTailOfARecycledSegment() throws Exception {
        shouldOverwriteRecycledSegmentsAndIgnoreTheirStaleRecords();
        TestJournal test = TestJournal.open(disk);
        List<ExpectedRecord> recovered = List.copyOf(test.recovered);
        test.appendGroup(300);
        test.appendGroup(400);
        test.flushAndAwait();
        SimulatedDisk torn = disk.copy();
        test.close();
        String name = newest();
        byte[] content = torn.content(name);
        content[(int) (test.appended.getFirst().position() % SEGMENT_LENGTH) + 40] ^= 1;
        torn.put(name, content);
        JournalEndState end = ReadOnlyJournalInspector.open(torn).read(new NoDamageListener());
        int expected = JournalRecordFormat.recordLength(300) + JournalRecordFormat.recordLength(400);
        assertEquals(expected, end.tornLength());

        assertEquals(recovered, TestJournal.recover(torn));

        String aside = torn.list().stream()
                .filter(file -> file.endsWith(".set-aside"))
                .findFirst()
                .orElseThrow();
        assertEquals(expected, torn.content(aside).length);
        byte[] healed = torn.content(name);
        for (int i = (int) (test.appended.getFirst().position() % SEGMENT_LENGTH); i < healed.length; i++) {
            assertEquals(0, healed[i], "offset=" + i);
        }
    }

    @Test
    void shouldLoseNothingSilentlyOnAnyBitFlipInARecycledJournal() throws Exception {
        shouldOverwriteRecycledSegmentsAndIgnoreTheirStaleRecords();
        List<ExpectedRecord> expected;
        try (TestJournal test = TestJournal.open(disk)) {
            // Copy the records to the head, as relocation does, and drop the originals.
            for (ExpectedRecord entry : test.recovered) {
                test.append(java.util.Arrays.copyOf(entry.body().array(), 500), true);
            }
            test.flushAndAwait();
            test.appendGroup(60_000);
            test.appendGroup(10, 20);
            test.flushAndAwait();
            expected = test.all();
        }
        long end = expected.getLast().position() % SEGMENT_LENGTH + 100;
        for (String name :
                disk.list().stream().filter(SegmentHeader::isFileName).toList()) {
            byte[] content = disk.content(name);
            boolean isNewest = name.equals(newest());
            int limit = isNewest ? (int) end : SEGMENT_LENGTH;
            for (int offset = 0; offset < limit; offset += offset > 200 && offset < limit - 200 ? 61 : 1) {
                SimulatedDisk flipped = disk.copy();
                byte[] bytes = content.clone();
                bytes[offset] ^= (byte) (1 << offset % 8);
                flipped.put(name, bytes);
                try {
                    assertEquals(expected, TestJournal.recover(flipped), name + " offset=" + offset);
                    // Bytes after the last record are irrelevant.
                    assertTrue(offset > 400, name + " offset=" + offset);
                } catch (JournalCorruptException e) {
                    assertEquals(name, e.file());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRetryAFailedDrop(boolean isDirectoryChange) throws Exception {
        try (TestJournal test = TestJournal.open(disk)) {
            appendSegments(test, 3);
            test.flushAndAwait();
            await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
            if (isDirectoryChange) {
                disk.failNextDirectoryChange(new IOException("Input/output error"));
            } else {
                disk.failNextForce(new IOException("Input/output error"));
            }

            test.journal().dropBefore(2 * SEGMENT_LENGTH);

            await(() -> !exists(SEGMENT_LENGTH), "drop");
            test.flushAndAwait();
            assertFalse(exists(0));
        }
    }

    @Test
    void shouldScanRecordsInMemoryAndOnDiskInOnePass() throws Exception {
        JournalConfig config = TestJournal.config().hotTailLength(64 * 1024).build();
        try (TestJournal test = TestJournal.open(disk, config)) {
            for (int i = 0; i < 200; i++) {
                test.appendGroup(i * 7, 100);
                if (i % 20 == 0) {
                    test.flushAndAwait();
                }
            }
            test.appendGroup(60_000);
            test.appendGroup(5);

            assertEquals(test.appended, walk(test, 0, test.journal().appendPosition()));
            ExpectedRecord middle = test.appended.get(100);
            assertEquals(test.appended.subList(0, 100), walk(test, 0, middle.position()));
            assertEquals(
                    test.appended.subList(100, test.appended.size()),
                    walk(test, middle.position(), test.journal().appendPosition()));
        }
    }

    @Test
    void shouldSkipToTheNextSegmentIfNothingIntactFollowsTheDamage() throws Exception {
        try (TestJournal test = TestJournal.open(disk, TestJournal.config().build())) {
            appendSegments(test, 3);
            evictFromMemory(test);
            long start = test.appended.get(1).position();
            disk.open(SegmentHeader.fileName(0))
                    .write(start, java.nio.ByteBuffer.allocate((int) (SEGMENT_LENGTH - start)));
            JournalCursor cursor = test.journal().cursor(start, test.journal().appendPosition());
            JournalRecordView view = new JournalRecordView();
            assertThrows(JournalFailedException.class, () -> cursor.next(view));

            cursor.skipDamage();

            assertTrue(cursor.next(view));
            ExpectedRecord first = test.appended.stream()
                    .filter(entry -> entry.position() >= SEGMENT_LENGTH)
                    .findFirst()
                    .orElseThrow();
            assertEquals(first.position(), view.position());
        }
    }

    @Test
    void shouldReportACorruptRecordInAScanAndKeepAppending() throws Exception {
        JournalConfig config = TestJournal.config().build();
        try (TestJournal test = TestJournal.open(disk, config)) {
            appendSegments(test, 2);
            evictFromMemory(test);
            ExpectedRecord damaged = test.appended.get(1);
            disk.open(SegmentHeader.fileName(0)).write(damaged.position() + 50, java.nio.ByteBuffer.allocate(8));

            JournalCursor cursor = test.journal().cursor(0, SEGMENT_LENGTH);
            JournalRecordView view = new JournalRecordView();
            assertTrue(cursor.next(view));
            JournalFailedException e = assertThrows(JournalFailedException.class, () -> cursor.next(view));

            assertTrue(e.getMessage().contains("position=" + damaged.position()), e.getMessage());
            assertTrue(e.isDamage());
            cursor.skipDamage();
            assertTrue(cursor.next(view));
            assertEquals(test.appended.get(2).position(), view.position());
            test.appendGroup(1);
            test.flushAndAwait();
        }
    }
}
