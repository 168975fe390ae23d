package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.util.List;

/**
 * Scans a log to its end for recovery and replays the records of complete groups. Rejects the log if later data proves
 * that it should not end there. Changes nothing.
 */
final class JournalRecoveryScan {
    private static final int NO_GROUP = -1;

    private final StorageDirectory directory;
    private final List<SegmentHeader> segments;
    private final RecoveredRecordHandler onRecord;
    private final RecoveredRecordHandler onBatch;
    private final JournalRecordScanner scanner;
    private final JournalRecordView view = new JournalRecordView();
    private JournalRecordScanner groupScanner;
    private long groupStart = NO_GROUP;
    private int groupSegment;
    private boolean endsWithCloseMarker;
    private int endSegment;
    private long endPosition;
    private long contentEnd;
    private long tornEnd;
    private long syncedPosition;
    private long highestSynced = JournalRecordScanner.TailScanResult.NO_CLAIM;

    JournalRecoveryScan(StorageDirectory directory, List<SegmentHeader> segments, RecoveredRecordHandler onRecord) {
        this(directory, segments, onRecord, _ -> {});
    }

    /** @param onBatch receives the internal batch records, in order with the others */
    JournalRecoveryScan(
            StorageDirectory directory,
            List<SegmentHeader> segments,
            RecoveredRecordHandler onRecord,
            RecoveredRecordHandler onBatch) {
        this.directory = directory;
        this.segments = segments;
        this.onRecord = onRecord;
        this.onBatch = onBatch;
        scanner = new JournalRecordScanner(journalId());
    }

    private long journalId() {
        return segments.getFirst().journalId();
    }

    /** Index of the segment in which the log ends. */
    int endSegment() {
        return endSegment;
    }

    /** Where the last complete group ends. */
    long endPosition() {
        return endPosition;
    }

    /** The end of the last non-zero byte in that segment; {@link #endPosition()} if nothing was torn. */
    long contentEnd() {
        return contentEnd;
    }

    /**
     * The end of the torn tail in that segment; {@link #endPosition()} if there is none. In a recycled segment, {@link
     * #contentEnd()} cannot show this.
     */
    long tornEnd() {
        return tornEnd;
    }

    /** The position up to which the batch records that were replayed prove the log to be synced; 0 without any. */
    long syncedPosition() {
        return syncedPosition;
    }

    /** Whether the last record declares everything before it synced. */
    boolean endsWithCloseMarker() {
        return endsWithCloseMarker;
    }

    /** The start of the group that the last incarnation left incomplete, or {@code elsewhere} if there is none. */
    long incompleteGroup(long elsewhere) {
        return groupStart == NO_GROUP ? elsewhere : groupStart;
    }

    void run() throws IOException, JournalCorruptException {
        run(0, segments.getFirst().firstRecordPosition());
    }

    /** Starts in the middle of the log, at the first record of a group. */
    void run(int firstSegment, long start) throws IOException, JournalCorruptException {
        groupStart = NO_GROUP;
        endsWithCloseMarker = false;
        int index = firstSegment;
        long position;
        String reason;
        do {
            SegmentHeader segment = segments.get(index);
            try (DiskFile file = directory.openToRead(segment.fileName())) {
                scanner.open(file, segment.basePosition());
                position = scanSegment(index, Math.max(start, segment.firstRecordPosition()), recordLimit(index));
            }
            reason = position < recordLimit(index) ? scanner.reason() : null;
            index++;
        } while (index < segments.size() && reason == null);
        endSegment = groupStart == NO_GROUP ? index - 1 : groupSegment;
        endPosition = groupStart == NO_GROUP ? position : groupStart;
        checkNothingSyncedIsLost(index - 1, position, reason);
    }

    /**
     * Whether the log has only complete groups from one group boundary to another. Replays them, as {@link #run(int,
     * long)} does.
     */
    boolean reaches(int firstSegment, long start, long end) throws IOException, JournalCorruptException {
        long position = start;
        for (int index = firstSegment; position < end && index < segments.size(); index++) {
            SegmentHeader segment = segments.get(index);
            long limit = Math.min(recordLimit(index), end);
            try (DiskFile file = directory.openToRead(segment.fileName())) {
                scanner.open(file, segment.basePosition());
                position = scanSegment(index, Math.max(start, segment.firstRecordPosition()), limit);
            }
            if (position < limit) {
                return false;
            }
        }
        return position >= end && groupStart == NO_GROUP;
    }

    /** The position at which a segment's records must end. */
    long recordLimit(int index) {
        return index + 1 < segments.size()
                ? segments.get(index + 1).previousEnd()
                : segments.get(index).nextBasePosition();
    }

    /** @return the limit, or the first position without a valid record */
    private long scanSegment(int index, long start, long limit) throws IOException, JournalCorruptException {
        long position = start;
        while (position < limit) {
            int length = scanner.find(position, limit);
            if (length == 0) {
                break;
            }
            if (scanner.type() < JournalRecordFormat.TYPE_BATCH) {
                throw corrupt("record has an unknown type: type=" + scanner.type(), index, position);
            }
            endsWithCloseMarker = scanner.isBatch() && scanner.syncedPosition() == position;
            if (scanner.isBatch()) {
                syncedPosition = Math.max(syncedPosition, scanner.syncedPosition());
                scanner.point(view);
                onBatch.onRecord(view);
            } else {
                onRecord(index, position);
            }
            position += length;
        }
        return position;
    }

    private void onRecord(int index, long position) throws IOException {
        if (!scanner.endsGroup() || onRecord.joinsNextGroup(scanner.type())) {
            if (groupStart == NO_GROUP) {
                groupStart = position;
                groupSegment = index;
            }
        } else if (groupStart == NO_GROUP) {
            scanner.point(view);
            onRecord.onRecord(view);
        } else {
            deliverGroup(index, position);
            groupStart = NO_GROUP;
        }
    }

    /** Reads a group of several records a second time, now that it is known to be complete. */
    private void deliverGroup(int lastSegment, long lastPosition) throws IOException {
        if (groupSegment == lastSegment) {
            // The scanner's window usually still holds the group. A second scanner would read a whole window for each
            // small transaction.
            deliver(scanner, groupStart, lastPosition, segments.get(lastSegment));
            return;
        }
        if (groupScanner == null) {
            groupScanner = new JournalRecordScanner(journalId());
        }
        long position = groupStart;
        for (int index = groupSegment; index <= lastSegment; index++) {
            SegmentHeader segment = segments.get(index);
            try (DiskFile file = directory.openToRead(segment.fileName())) {
                groupScanner.open(file, segment.basePosition());
                position = Math.max(position, segment.firstRecordPosition());
                deliver(groupScanner, position, Math.min(lastPosition, recordLimit(index) - 1), segment);
            }
        }
    }

    private void deliver(JournalRecordScanner reader, long from, long last, SegmentHeader segment) throws IOException {
        long position = from;
        while (position <= last) {
            int length = reader.find(position, segment.nextBasePosition());
            if (length == 0) {
                throw new IOException(
                        "record has changed while it was read: file=" + segment.fileName() + " position=" + position);
            }
            if (!reader.isBatch()) {
                reader.point(view);
                onRecord.onRecord(view);
            }
            position += length;
        }
    }

    /**
     * Unsynced writes reach the disk in any order, so valid records after a damaged one prove nothing. But a batch
     * record whose synced position lies beyond the damage proves that durable data was lost.
     */
    private void checkNothingSyncedIsLost(int damagedSegment, long damagedPosition, String reason)
            throws IOException, JournalCorruptException {
        // If this incarnation resumed after damage, an earlier incarnation may already have found such a batch record.
        if (highestSynced <= damagedPosition) {
            searchAfterEnd();
        }
        if (highestSynced > damagedPosition) {
            throw corrupt(reason + " expected=record syncedPosition=" + highestSynced, damagedSegment, damagedPosition);
        }
        endsWithCloseMarker &= groupStart == NO_GROUP;
    }

    private void searchAfterEnd() throws IOException {
        for (int index = endSegment; index < segments.size(); index++) {
            SegmentHeader segment = segments.get(index);
            long start = index == endSegment ? endPosition : segment.firstRecordPosition();
            try (DiskFile file = directory.openToRead(segment.fileName())) {
                scanner.open(file, segment.basePosition());
                // Everything beyond the end of the file reads as zeros.
                long limit = Math.min(segment.nextBasePosition(), segment.basePosition() + file.length());
                JournalRecordScanner.TailScanResult remains = scanner.search(start, limit);
                highestSynced = Math.max(highestSynced, remains.highestSynced());
                if (index == endSegment) {
                    contentEnd = remains.contentEnd();
                    tornEnd = segment.isRecycled() ? tornEnd(segment, remains) : contentEnd;
                } else {
                    highestSynced = Math.max(highestSynced, segment.syncedPosition());
                }
            }
        }
    }

    private long tornEnd(SegmentHeader segment, JournalRecordScanner.TailScanResult remains) throws IOException {
        long end = scanner.tornEnd(endPosition, segment.nextBasePosition(), segment.formerBase());
        return Math.max(end, remains.validEnd());
    }

    private JournalCorruptException corrupt(String reason, int index, long position) {
        SegmentHeader segment = segments.get(index);
        return new JournalCorruptException(reason, segment.fileName(), position - segment.basePosition(), position);
    }
}
