package io.epona.broker.replica;

import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * Tells how far an {@link OfflineReplicationApplier} would get, and changes nothing. The journal may be open. Not
 * thread-safe.
 */
public final class OfflineReplicationPreview {
    private final ReplicationBatchReader reader = new ReplicationBatchReader();
    private LastCommittedJournalBatch head = LastCommittedJournalBatch.START;
    private String damage = "";

    /** Reads all of the journal. */
    public OfflineReplicationPreview(Path directory) throws IOException, JournalOpenException {
        ReplicationBatchCommitRecord commitRecord = new ReplicationBatchCommitRecord();
        ReadOnlyJournalInspector.open(directory).read(new JournalVisitor() {
            @Override
            public void onRecord(JournalRecordView view) {
                if (view.type() == ReplicationBatchCommitRecord.TYPE) {
                    head = commitRecord.read(view.buffer(), view.offset());
                }
            }

            @Override
            public void onDamage(JournalDamagedRange range) {
                damage =
                        "journal is damaged: " + range.reason() + " file=" + range.file() + " offset=" + range.offset();
            }
        });
    }

    public LastCommittedJournalBatch head() {
        return head;
    }

    /** The last damage in the journal; empty if there is none. */
    public String damage() {
        return damage;
    }

    /** Whether a batch with the head's id also has its running hash. */
    public boolean endsWith(DirectBuffer batch, int length) {
        reader.wrap(batch, 0, length);
        ReplicationBatchHeader link = reader.readLink();
        return head.hash() == (link == null ? 0 : link.hash());
    }

    /**
     * Moves the head past the next batch.
     *
     * @throws NodeResyncRequiredException if it does not continue the journal
     */
    public void apply(BatchId batchId, DirectBuffer batch, int length, long logPosition) {
        reader.wrap(batch, 0, length);
        head = head.followedBy(batchId, reader.readLink(), logPosition);
    }
}
