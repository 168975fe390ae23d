package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import java.util.List;

/**
 * A log after recovery: truncated to its last complete group, synced, and ready for appends.
 *
 * @param segments oldest to newest, at least one
 * @param file the newest segment, open for writing
 * @param endPosition where appending resumes, in the newest segment
 * @param endsWithCloseMarker whether the log was closed cleanly and nothing has been written since
 * @param spares files that may become segments
 * @param isWholeFileLeft whether {@link DiskFullSegmentReserve#PREPARED_FILE} exists and has the segment size
 */
public record RecoveredJournal(
        List<SegmentHeader> segments,
        DiskFile file,
        long endPosition,
        boolean endsWithCloseMarker,
        List<SpareSegmentPool.Spare> spares,
        boolean isWholeFileLeft) {
    public SegmentHeader newest() {
        return segments.getLast();
    }
}
