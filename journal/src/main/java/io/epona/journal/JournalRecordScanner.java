package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.segment.JournalRecordChecksum;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SlidingFileWindow;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Probes positions of a segment file for valid records. Not thread-safe; allocates only for large records. */
final class JournalRecordScanner {
    private final SlidingFileWindow window = new SlidingFileWindow();
    private final JournalRecordChecksum checksum;
    private long segmentBase;
    private long position;
    private int index;
    private int suspectLength;
    private String reason;

    JournalRecordScanner(long journalId) {
        checksum = new JournalRecordChecksum(journalId);
    }

    void open(DiskFile file, long newSegmentBase) {
        window.open(file);
        segmentBase = newSegmentBase;
    }

    /**
     * Checks for a complete, valid record at a position.
     *
     * @param limit the position that it must not extend beyond
     * @return the size of the record, or 0 if there is none; see {@link #reason()}
     */
    int find(long newPosition, long limit) throws IOException {
        position = newPosition;
        reason = null;
        suspectLength = 0;
        if (limit - position < JournalRecordFormat.HEADER_LENGTH) {
            return none("no room for a record");
        }
        index = window.require(position - segmentBase, JournalRecordFormat.HEADER_LENGTH);
        int bodyLength = JournalRecordFormat.bodyLength(window.view(), index);
        if (JournalRecordFormat.type(window.view(), index) == 0) {
            return none("no record");
        }
        if (!JournalRecordFormat.hasValidLength(window.view(), index)
                || JournalRecordFormat.recordLength(bodyLength) > limit - position) {
            return none("length is out of range: length=" + bodyLength);
        }
        int length = JournalRecordFormat.recordLength(bodyLength);
        if (hasValidChecksum(length)) {
            return length;
        }
        suspectLength = length;
        return none("checksum does not match");
    }

    private boolean hasValidChecksum(int length) throws IOException {
        index = window.require(position - segmentBase, length);
        ByteBuffer bytes = window.bytes();
        int expected = bytes.getInt(index + JournalRecordFormat.CRC_OFFSET);
        int actual = checksum.compute(bytes, index, length, position);
        bytes.clear();
        return expected == actual;
    }

    private int none(String newReason) {
        reason = newReason;
        return 0;
    }

    /** Why the last probed position holds no record. */
    String reason() {
        return reason;
    }

    /** The declared size of the last probed record if only its checksum is wrong, otherwise 0. */
    int suspectLength() {
        return suspectLength;
    }

    boolean isBatch() {
        return JournalRecordFormat.type(window.view(), index) == JournalRecordFormat.TYPE_BATCH;
    }

    short type() {
        return JournalRecordFormat.type(window.view(), index);
    }

    boolean endsGroup() {
        return JournalRecordFormat.endsGroup(window.view(), index);
    }

    /** For a batch record, the position up to which the log was synced when it was written. */
    long syncedPosition() {
        return window.view().getLong(index + JournalRecordFormat.SYNCED_POSITION_OFFSET);
    }

    void point(JournalRecordView view) {
        view.point(window.view(), index, position);
    }

    /**
     * Searches a range of unknown content for valid batch records, at every aligned position, and for the records that
     * follow them. Only candidates with the length of a batch record are verified, so the work is linear in the range.
     */
    TailScanResult search(long start, long limit) throws IOException {
        long highestClaim = TailScanResult.NO_CLAIM;
        long contentEnd = start;
        long validEnd = start;
        for (long at = start; at < limit; at += Long.BYTES) {
            int word = window.require(at - segmentBase, Long.BYTES);
            NioBuffer view = window.view();
            if (view.getLong(word) == 0) {
                at = segmentBase + window.lastZero(at - segmentBase);
                continue;
            }
            contentEnd = at + Long.BYTES;
            boolean mayBeBatch = JournalRecordFormat.bodyLength(view, word)
                    == JournalRecordFormat.BATCH_LENGTH - JournalRecordFormat.HEADER_LENGTH;
            if (mayBeBatch && find(at, limit) != 0 && isBatch()) {
                highestClaim = Math.max(highestClaim, syncedPosition());
                validEnd = at < validEnd ? validEnd : chainEnd(at, limit);
            }
        }
        return new TailScanResult(highestClaim, contentEnd, validEnd);
    }

    /** The end of the consecutive valid records that start at a position. */
    private long chainEnd(long start, long limit) throws IOException {
        long at = start;
        for (int length = find(at, limit); length != 0; length = find(at, limit)) {
            at += length;
        }
        return at;
    }

    /**
     * The end of the consecutive records that start at a position, including one damaged record unless it is left over
     * from the file's previous use.
     *
     * @param formerBase the base position of that previous use
     */
    long tornEnd(long start, long limit, long formerBase) throws IOException {
        long at = chainEnd(start, limit);
        if (suspectLength == 0 || !JournalRecordFormat.isPlausible(window.view(), index) || isStale(formerBase)) {
            return at;
        }
        return chainEnd(at + suspectLength, limit);
    }

    private boolean isStale(long formerBase) {
        ByteBuffer bytes = window.bytes();
        int expected = bytes.getInt(index + JournalRecordFormat.CRC_OFFSET);
        int actual = checksum.compute(bytes, index, suspectLength, formerBase + (position - segmentBase));
        bytes.clear();
        return expected == actual;
    }

    /**
     * The result of a scan beyond the end of the log.
     *
     * @param highestSynced the highest synced position in a valid batch record, or {@link #NO_CLAIM}
     * @param contentEnd the end of the last non-zero word
     * @param validEnd the end of the last valid record
     */
    record TailScanResult(long highestSynced, long contentEnd, long validEnd) {
        static final long NO_CLAIM = -1;
    }
}
