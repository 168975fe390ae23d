package io.epona.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.SegmentHeader;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/**
 * A journal of any version of the format, from version 3 on, stays readable. The files were written once and never
 * change.
 */
class GoldenFormatTest {
    static final String VERSION_3 = "/golden/journal-v3/";
    private static final long SEGMENT_LENGTH = TestJournal.SEGMENT_LENGTH;

    /**
     * Generated the version 3 files: a segment in a recycled file, a checkpoint, and the file of an unstarted segment.
     */
    static SimulatedDisk writeVersion3() throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        JournalConfig config = TestJournal.config().spareSegments(1).build();
        try (TestJournal test = TestJournal.open(disk, config)) {
            test.appendGroup(40_000);
            test.appendGroup(40_000);
            test.flushAndAwait();
            Await.await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
            test.journal().dropBefore(SEGMENT_LENGTH);
            Await.await(() -> test.journal().maintenance().recycledSpareCount() == 1, "spare");
            for (int segment = 2; segment <= 3; segment++) {
                String next = SegmentHeader.fileName(segment * SEGMENT_LENGTH);
                Await.await(() -> disk.list().contains(next), "next segment");
                test.appendGroup(40_000);
                test.flushAndAwait();
            }
            test.journal().dropBefore(3 * SEGMENT_LENGTH);
            test.append("before".getBytes(UTF_8), true);
            test.flushAndAwait();
            CheckpointWriter writer = test.journal().beginCheckpoint();
            for (String text : List.of("first block", "second")) {
                NioBuffer block = new NioBuffer();
                block.wrap(text.getBytes(UTF_8));
                writer.write(block, 0, block.capacity());
            }
            writer.commit();
            test.append("behind".getBytes(UTF_8), true);
            test.flushAndAwait();
            String next = SegmentHeader.fileName(4 * SEGMENT_LENGTH);
            Await.await(() -> writer.isDone() && disk.list().contains(next), "checkpoint and next segment");
            Await.await(() -> !disk.list().contains(SegmentHeader.fileName(2 * SEGMENT_LENGTH)), "drop");
            return disk.copy();
        }
    }

    @Test
    void shouldReadVersion3() throws Exception {
        assertIsVersion3(readVersion3());
    }

    private static SimulatedDisk readVersion3() throws Exception {
        return read(
                VERSION_3,
                SegmentHeader.fileName(3 * SEGMENT_LENGTH),
                SegmentHeader.fileName(4 * SEGMENT_LENGTH),
                CheckpointFormat.FILE);
    }

    @Test
    void shouldAppendToAVersion3Journal() throws Exception {
        SimulatedDisk disk = readVersion3();
        List<ExpectedRecord> all;
        try (TestJournal journal = TestJournal.open(disk)) {
            journal.appendGroup(40_000);
            journal.appendGroup(40_000);
            journal.flushAndAwait();
            all = journal.all();
        }
        assertEquals(5, all.size());
        assertEquals(all, TestJournal.recover(disk));
    }

    @Test
    void shouldStillWriteTheVersion3Format() throws Exception {
        assertIsVersion3(writeVersion3());
    }

    private static void assertIsVersion3(SimulatedDisk disk) throws Exception {
        SegmentHeader next = SegmentHeader.decode(header(disk, 4 * SEGMENT_LENGTH));
        assertFalse(next.hasBegun(), next::toString);
        assertReads(disk, 3 * SEGMENT_LENGTH, 3);
        assertFalse(disk.list().contains(next.fileName()));
    }

    private static byte[] header(SimulatedDisk disk, long base) {
        return Arrays.copyOf(disk.content(SegmentHeader.fileName(base)), SegmentHeader.MAX_LENGTH);
    }

    private static void assertReads(SimulatedDisk disk, long base, int version) throws Exception {
        assertEquals(3, TestJournal.recover(disk.copy()).size());
        byte[] header = header(disk, base);
        assertEquals(version, SegmentHeader.formatVersion(header));
        assertEquals(0, SegmentHeader.decode(header).formerBase());
        List<String> found = new ArrayList<>();
        JournalRecoveryHandler handler = new JournalRecoveryHandler() {
            @Override
            public boolean onCheckpoint(CheckpointReader reader) {
                CheckpointBlock block = new CheckpointBlock();
                while (reader.next(block)) {
                    found.add(text(block.buffer(), block.offset(), block.length()));
                }
                return true;
            }

            @Override
            public void onRecord(JournalRecordView view) {
                found.add(text(view.buffer(), view.offset(), view.length()));
            }
        };
        new JournalRecovery(disk, TestJournal.config().build(), handler)
                .run()
                .file()
                .close();
        assertEquals(List.of("first block", "second", "behind"), found);
    }

    private static String text(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return new String(bytes, UTF_8);
    }

    private static SimulatedDisk read(String directory, String... names) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        for (String name : names) {
            try (InputStream file = GoldenFormatTest.class.getResourceAsStream(directory + name)) {
                disk.put(name, file.readAllBytes());
            }
        }
        return disk;
    }
}
