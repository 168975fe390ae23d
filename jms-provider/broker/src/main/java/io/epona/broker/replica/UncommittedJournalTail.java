package io.epona.broker.replica;

import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.shaded.org.agrona.collections.IntHashSet;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * The records behind the last complete batch of a journal that was just opened. After a crash they are the start of the
 * next batch, which the Raft log delivers again. Any others were written outside the cluster.
 */
final class UncommittedJournalTail {
    /** More records than any batch has, and few enough that their checksums fit into the heap. */
    private static final int MAX_RECORDS = 4_000_000;

    private final IntHashSet checksums = new IntHashSet();
    private final CRC32C crc = new CRC32C();

    /** @param start of the first such record, or -1 */
    UncommittedJournalTail(Journal journal, long start) {
        if (start < 0) {
            return;
        }
        JournalRecordView view = new JournalRecordView();
        JournalCursor cursor = journal.cursor(start, journal.appendPosition());
        while (checksums.size() < MAX_RECORDS && cursor.next(view)) {
            if (view.type() != ExpectedJournalStart.TYPE) {
                checksums.add(checksum(view.buffer(), view.offset(), view.length()));
            }
        }
    }

    private int checksum(DirectBuffer buffer, int offset, int length) {
        crc.reset();
        ReplicationBatchHeader.update(crc, buffer, offset, length);
        return (int) crc.getValue();
    }

    boolean isEmpty() {
        return checksums.isEmpty();
    }

    /** Removes the records that the next batch has. Reads that batch to its end. */
    void match(ReplicationBatchReader batch) {
        while (batch.next()) {
            checksums.remove(checksum(batch.buffer(), batch.offset(), batch.length()));
        }
    }

    /** @throws NodeResyncRequiredException if records are left that no batch accounts for */
    void requireEmpty() {
        if (!isEmpty()) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "journal has records that the cluster has not committed: records=" + checksums.size());
        }
    }
}
