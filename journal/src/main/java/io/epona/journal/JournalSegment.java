package io.epona.journal;

import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.JournalDamageMonitor;
import io.epona.journal.segment.SegmentHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A segment file of a log.
 *
 * @param file the file name within the journal's directory
 * @param basePosition the position of its first byte
 * @param length the size of the segment; the file may be smaller
 * @param createdMs when it was started, in Unix milliseconds
 */
public record JournalSegment(String file, long basePosition, int length, long createdMs) {
    static JournalSegment of(SegmentHeader header) {
        return new JournalSegment(header.fileName(), header.basePosition(), header.segmentLength(), header.createdMs());
    }

    /**
     * The segments of a log and their reference counts: the part of a {@link Journal} that an offline audit needs, too.
     */
    public interface SegmentReferences {
        /** Where the oldest segment starts. */
        long oldestPosition();

        /**
         * End of what has been appended: every record so far lies before this position, every later one at or after it.
         */
        long appendPosition();

        /**
         * The segment that contains a position.
         *
         * @throws IllegalArgumentException if there is none
         */
        JournalSegment segment(long position);

        /**
         * Adds a reference to a record. The journal counts references per segment, and drops only a segment whose count
         * is 0.
         *
         * @param position of a record in the log
         * @param length estimate of the bytes that this reference keeps alive, the same when it is released; it only
         *     helps the owner decide when to compact
         * @throws IllegalArgumentException if the position lies in no segment
         */
        default void retain(long position, int length) {
            addReferences(position, 1, length);
        }

        /**
         * Undoes one {@link #retain}.
         *
         * @throws IllegalStateException if the segment has no reference; nothing is changed then
         */
        default void release(long position, int length) {
            addReferences(position, -1, -length);
        }

        /**
         * Several {@link #retain} calls for records of one segment at once or, with negative values, {@link #release}
         * calls.
         */
        void addReferences(long position, int count, long length);

        /** The exact number of references to the segment that a position lies in. */
        long referenceCount(long position);

        /** The sum of the estimated lengths of all references. */
        long liveLength();
    }

    /**
     * Reads in order the records that a segment had when this was created, skipping the journal's internal ones. The
     * owner creates it, and any one thread reads it. If the segment is dropped and its file reused meanwhile, reading
     * fails; it never returns a record that was not there.
     */
    public static final class SegmentRecords implements Closeable {
        private final StorageDirectory directory;
        private final BackgroundIoLimiter limiter;
        private final long journalId;
        private final JournalSegment segment;
        private final long end;
        private final JournalDamageMonitor damage;
        private long position;
        private JournalRecordScanner scanner;
        private DiskFile file;
        private boolean isDamaged;

        SegmentRecords(
                StorageDirectory directory,
                BackgroundIoLimiter limiter,
                long journalId,
                JournalSegment segment,
                long firstRecord,
                long end,
                JournalDamageMonitor damage) {
            this.damage = damage;
            this.directory = directory;
            this.limiter = limiter;
            this.journalId = journalId;
            this.segment = segment;
            this.position = firstRecord;
            this.end = end;
        }

        /** The same in all segments of a journal and of its copies. */
        public long journalId() {
            return journalId;
        }

        public JournalSegment segment() {
            return segment;
        }

        /** Limits the reads of this segment, and is for other files of its volume too. */
        public BackgroundIoLimiter limiter() {
            return limiter;
        }

        /** Whether {@link #next} has failed on damage or a dropped segment, so that reading again would not help. */
        public boolean isDamaged() {
            return isDamaged;
        }

        /** Where the last record ends. */
        public long end() {
            return end;
        }

        /** The remaining records before a position, which is the start of a record or the end of the log. */
        public SegmentRecords before(long limit) {
            return new SegmentRecords(directory, limiter, journalId, segment, position, Math.min(end, limit), damage);
        }

        /**
         * Advances to the next record. Blocks while the file is read.
         *
         * @param view is pointed at it; valid until the next call
         * @return false if there is none
         * @throws IOException if the segment was dropped or is damaged
         */
        public boolean next(JournalRecordView view) throws IOException {
            if (file == null) {
                file = limiter.limit(directory.openToRead(segment.file()));
                scanner = new JournalRecordScanner(journalId);
                scanner.open(file, SegmentHeader.basePosition(segment.file()));
            }
            while (position < end) {
                int length = scanner.find(position, end);
                if (length == 0) {
                    isDamaged = true;
                    damage.onSuspect(position);
                    throw new IOException("segment was dropped or is damaged: segment=" + segment.file() + " position="
                            + position + " reason=" + scanner.reason());
                }
                position += length;
                if (scanner.type() > 0) {
                    scanner.point(view);
                    return true;
                }
            }
            return false;
        }

        /**
         * Reads the remaining records up to any damage, so that the journal learns of it, and closes the file. Blocks.
         *
         * @return false if a record is damaged
         * @throws IOException if the file cannot be read, which says nothing about its records
         */
        public boolean verify() throws IOException {
            try (SegmentRecords records = this) {
                JournalRecordView view = new JournalRecordView();
                while (records.next(view)) {
                    continue;
                }
                return true;
            } catch (IOException e) {
                if (!isDamaged) {
                    throw e;
                }
                return false;
            }
        }

        /**
         * Fills a buffer with the file's bytes from a position on, header and internal records included. Blocks.
         *
         * <p>Nothing is verified, and a dropped segment's file may be reused: the bytes count only if the owner still
         * has the segment afterwards.
         */
        public void readRaw(long from, ByteBuffer destination) throws IOException {
            try (DiskFile raw = limiter.limit(directory.openToRead(segment.file()))) {
                raw.read(from - segment.basePosition(), destination);
            }
            if (destination.hasRemaining()) {
                verify();
                throw new IOException("segment file is truncated: segment=" + segment.file());
            }
        }

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
            }
        }
    }
}
