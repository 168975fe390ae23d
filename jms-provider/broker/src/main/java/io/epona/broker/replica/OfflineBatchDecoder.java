package io.epona.broker.replica;

import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.buffer.NioBuffer;
import io.epona.journal.JournalRecordView;
import java.util.Optional;
import org.agrona.DirectBuffer;

/** Turns the batches that continue a journal into the records that a follower would append. Not thread-safe. */
public final class OfflineBatchDecoder {
    private final ReplicationBatchReader reader = new ReplicationBatchReader();
    private final NioBuffer body = new NioBuffer();
    private final Output output;
    private LastCommittedJournalBatch head;

    /** Receives the records in their order. */
    @FunctionalInterface
    public interface Output {
        /** The body is valid only during the call. */
        void append(int type, int version, DirectBuffer body, boolean endsGroup, long timeMs);
    }

    /** Starts after a journal's last batch. */
    public OfflineBatchDecoder(LastCommittedJournalBatch head, Output output) {
        this.head = head;
        this.output = output;
    }

    /** The batch that a record of a journal completes, if it completes one. */
    public static Optional<LastCommittedJournalBatch> completedBy(JournalRecordView view) {
        return view.type() == ReplicationBatchCommitRecord.TYPE
                ? Optional.of(new ReplicationBatchCommitRecord().read(view.buffer(), view.offset()))
                : Optional.empty();
    }

    /** The last batch so far. */
    public LastCommittedJournalBatch head() {
        return head;
    }

    /**
     * Decodes the next batch. It gets no commit record, since it may be uncommitted, and drops no segments.
     *
     * @throws NodeResyncRequiredException if it does not continue the journal
     */
    public void apply(BatchId batchId, DirectBuffer batch, int length, long logPosition) {
        reader.wrap(batch, 0, length);
        head = head.followedBy(batchId, reader.readLink(), logPosition);
        while (reader.next()) {
            if (reader.type() != ExpectedJournalStart.TYPE) {
                body.wrap(reader.buffer(), reader.offset(), reader.length());
                output.append(reader.type(), reader.version(), body, reader.endsGroup(), reader.timeMs());
            }
        }
    }
}
