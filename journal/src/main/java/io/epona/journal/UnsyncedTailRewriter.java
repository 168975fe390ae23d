package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.util.List;

/**
 * Makes the part of a recovered log durable that no fsync is known to have covered. Another fsync alone would not:
 *
 * <ol>
 *   <li>A write-back fails. Linux marks its pages clean, keeps them readable, and fails one fsync.
 *   <li>The process exits, and the next one recovers the records from the page cache.
 *   <li>Its fsync finds nothing to write and succeeds, so it confirms further records after a hole in the log.
 * </ol>
 *
 * <p>The same bytes are written to the same place, so a power loss meanwhile cannot harm what the disk already has.
 */
final class UnsyncedTailRewriter {
    private final StorageDirectory directory;
    private final List<SegmentHeader> segments;

    /** @param segments oldest first; the log ends in the last one */
    UnsyncedTailRewriter(StorageDirectory directory, List<SegmentHeader> segments) {
        this.directory = directory;
        this.segments = segments;
    }

    /**
     * Writes the headers and records between two positions again, and syncs them.
     *
     * @param syncedPosition where a record starts or ends, or any position before the log
     * @throws IOException also if the records are no longer those that recovery has read
     */
    void run(long syncedPosition, long endPosition) throws IOException, JournalCorruptException {
        int first = segments.size() - 1;
        while (first > 0 && syncedPosition < segments.get(first).basePosition()) {
            first--;
        }
        for (int index = first; index < segments.size(); index++) {
            boolean isLast = index == segments.size() - 1;
            rewrite(
                    segments.get(index),
                    syncedPosition,
                    isLast ? endPosition : segments.get(index + 1).previousEnd());
        }
        // The kernel may have evicted an unwritten page since recovery read it. Only now does the cache match the disk.
        if (!new JournalRecoveryScan(directory, segments, _ -> {}).reaches(first, syncedPosition, endPosition)) {
            throw new IOException("unsynced records were lost while they were recovered; start again: syncedPosition="
                    + syncedPosition + " endPosition=" + endPosition);
        }
    }

    private void rewrite(SegmentHeader segment, long syncedPosition, long recordEnd) throws IOException {
        long base = segment.basePosition();
        if (syncedPosition >= recordEnd) {
            return;
        }
        try (DiskFile file = directory.open(segment.fileName())) {
            if (syncedPosition <= base) {
                file.write(0, segment.encode());
            }
            DurableFileOperations.rewrite(
                    file, Math.max(syncedPosition, segment.firstRecordPosition()) - base, recordEnd - base);
        }
    }
}
