package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;

/** The state of a segment file as its records show it, whatever its header says. */
public enum SegmentContent {
    /** The file has no valid record at its beginning, and no valid batch record anywhere. */
    NO_RECORDS,

    /** The file has records, but none shows that an fsync has covered any of them. */
    UNSYNCED_RECORDS,

    /** A batch record has a synced position within the file, so an fsync has covered the file's header. */
    SYNCED_RECORDS;

    /** Reads the whole file, which is longer than its segment's first header says if it was extended. Blocks. */
    public static SegmentContent of(DiskFile file, long journalId, long basePosition) throws IOException {
        JournalRecordScanner scanner = new JournalRecordScanner(journalId);
        scanner.open(file, basePosition);
        long start = basePosition + SegmentHeader.LENGTH;
        long limit = basePosition + file.length();
        long highestSynced = scanner.search(start, limit).highestSynced();
        if (highestSynced > basePosition) {
            return SYNCED_RECORDS;
        }
        boolean hasBatch = highestSynced != JournalRecordScanner.TailScanResult.NO_CLAIM;
        return hasBatch || scanner.find(start, limit) != 0 ? UNSYNCED_RECORDS : NO_RECORDS;
    }
}
