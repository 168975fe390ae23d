package io.epona.server.journal;

import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.OfflineBatchDecoder;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.segment.SegmentHeader;
import io.epona.tools.offline.DamageTolerantJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The end of a cluster node's journal.
 *
 * @param head the last complete batch
 * @param segment the one that has the position
 */
record NodeJournalEnd(LastCommittedJournalBatch head, SegmentHeader segment, long position) {
    /** Reads only the last segments, if they complete a batch. Blocks. */
    static NodeJournalEnd read(Path directory) throws IOException, JournalOpenException {
        try (DamageTolerantJournal journal = DamageTolerantJournal.open(directory, null)) {
            ReadOnlyJournalInspector inspection = journal.inspection();
            List<SegmentHeader> headers = inspection.headers();
            // After a power loss, the log may end in any segment that was not synced.
            long synced = headers.getLast().syncedPosition();
            int unsynced = inspection.segments().indexOf(inspection.segmentOf(synced));
            LastBatch last = new LastBatch();
            JournalEndState end = inspection.readFrom(Math.max(0, unsynced - 1), last);
            if (last.head.equals(LastCommittedJournalBatch.START)) {
                end = inspection.read(last);
            }
            List<String> files =
                    inspection.segments().stream().map(JournalSegment::file).toList();
            return new NodeJournalEnd(last.head, inspection.headers().get(files.indexOf(end.file())), end.position());
        }
    }

    private static final class LastBatch implements JournalVisitor {
        private LastCommittedJournalBatch head = LastCommittedJournalBatch.START;

        @Override
        public void onRecord(JournalRecordView view) {
            head = OfflineBatchDecoder.completedBy(view).orElse(head);
        }

        @Override
        public void onDamage(JournalDamagedRange range) {
            // The tool finds and reports it in its own pass.
        }
    }
}
