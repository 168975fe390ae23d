package io.epona.broker.replica;

import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import java.util.Optional;

/**
 * Stands in for the {@link ReplicationBatchIndex} before the checkpoint from which a node has recovered, by reading the
 * first commit record of a segment. Otherwise followers would keep every segment until the leader had dropped all up to
 * that checkpoint, and fill their disks with compaction's copies. Confined to the journal's owner.
 */
final class ReplicationBatchFinder {
    private final Journal journal;
    private final ReplicationProgress progress;
    private final ReplicationBatchCommitRecord commitRecord = new ReplicationBatchCommitRecord();
    private final JournalRecordView view = new JournalRecordView();
    private BatchId searched = BatchId.START;

    // The segment that was searched last, its cursor until the search has ended, and the result.
    private long searchedBase = -1;
    private JournalCursor cursor;
    private Optional<Found> result = Optional.empty();

    private record Found(BatchId batchId, long position) {}

    ReplicationBatchFinder(Journal journal, ReplicationProgress progress) {
        this.journal = journal;
        this.progress = progress;
    }

    /** Whether {@link #lastBefore} would return without waiting for the disk. If not, the caller may park. */
    boolean fetchLastBefore(long position) {
        return position <= journal.oldestPosition() || search(journal.segment(position - 1), false);
    }

    /** A batch that ends in the last segment before a position, or {@link BatchId#START}. */
    BatchId lastBefore(long position) {
        return position <= journal.oldestPosition()
                ? BatchId.START
                : firstIn(journal.segment(position - 1))
                        .filter(found -> found.position() < position)
                        .map(Found::batchId)
                        .orElse(BatchId.START);
    }

    /** The end position of a batch up to this one, in the latest segment that has one; -1 if none is new. */
    long endUpTo(BatchId batchId) {
        long end = -1;
        long position = journal.oldestPosition();
        while (batchId.compareTo(searched) > 0 && position < journal.appendPosition()) {
            JournalSegment segment = journal.segment(position);
            Optional<Found> first = firstIn(segment);
            if (first.isPresent() && first.get().batchId().compareTo(batchId) > 0) {
                break;
            }
            end = first.map(Found::position).orElse(end);
            position = segment.basePosition() + segment.length();
        }
        skipUpTo(batchId);
        return end;
    }

    /** Skips the batches up to this one, whose position the {@link ReplicationBatchIndex} has already supplied. */
    void skipUpTo(BatchId batchId) {
        searched = batchId.compareTo(searched) > 0 ? batchId : searched;
    }

    private Optional<Found> firstIn(JournalSegment segment) {
        search(segment, true);
        // The newest segment may have another result later.
        searchedBase = -1;
        return result;
    }

    /** Begins or continues the search for a segment's first commit record, and returns whether it has ended. */
    private boolean search(JournalSegment segment, boolean mayBlock) {
        if (segment.basePosition() != searchedBase) {
            searchedBase = segment.basePosition();
            cursor = journal.cursor(searchedBase, Math.min(searchedBase + segment.length(), journal.appendPosition()));
            result = Optional.empty();
        }
        try {
            while (cursor != null && (mayBlock || cursor.fetch())) {
                if (!cursor.next(view)) {
                    cursor = null;
                } else if (view.type() == ReplicationBatchCommitRecord.TYPE) {
                    result = ownBatch();
                    cursor = null;
                }
            }
        } catch (JournalFailedException _) {
            // The journal has noted the damage. The segment is dropped with a later one.
            cursor = null;
        }
        return cursor == null;
    }

    /** The journal may begin with batches of an earlier cluster, whose ids mean nothing in this one. */
    private Optional<Found> ownBatch() {
        LastCommittedJournalBatch batch = commitRecord.read(view.buffer(), view.offset());
        boolean isOwn =
                batch.clusterId() != 0 && batch.clusterId() == progress.head().clusterId();
        return isOwn ? Optional.of(new Found(batch.batchId(), view.position())) : Optional.empty();
    }
}
