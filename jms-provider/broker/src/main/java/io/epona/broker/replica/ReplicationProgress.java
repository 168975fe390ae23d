package io.epona.broker.replica;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.storage.effect.CheckpointEffectSink;
import io.epona.broker.storage.effect.EffectSink;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.journal.CheckpointBlock;
import io.epona.journal.CheckpointReader;
import io.epona.journal.CheckpointWriter;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.JournalSegment;

/**
 * Tracks how far a node's journal has applied the Raft log. During recovery it consumes the replication records and
 * passes the others on to the broker.
 */
final class ReplicationProgress implements JournalRecoveryHandler {
    private final JournalRecoveryHandler handler;
    private final ReplicationBatchCommitRecord commitRecord = new ReplicationBatchCommitRecord();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ReplicationBatchIndex batchIndex;
    private volatile LastCommittedJournalBatch head = LastCommittedJournalBatch.START;
    private long tailStart = -1;
    private boolean isCheckpointForeign;
    private volatile int effectsVersion = EffectsSchemaVersions.BASELINE;

    ReplicationProgress(JournalRecoveryHandler handler, ReplicationBatchIndex batchIndex) {
        this.handler = handler;
        this.batchIndex = batchIndex;
    }

    /** The last committed batch; never one that a leader has only proposed. Any thread. */
    LastCommittedJournalBatch head() {
        return head;
    }

    BatchId batchId() {
        return head.batchId();
    }

    long logPosition() {
        return head.logPosition();
    }

    /** The position of the first recovered record behind the last complete batch, -1 if there is none. */
    long tailStart() {
        return tailStart;
    }

    /** Whether recovery started from a checkpoint that a single broker wrote, and found no batch behind it. */
    boolean isCheckpointForeign() {
        return isCheckpointForeign;
    }

    /** The highest version of a record so far, which is the active one. Any thread. */
    int effectsVersion() {
        return effectsVersion;
    }

    /** Notes the version of a record. */
    void onVersion(int version) {
        if (version > effectsVersion) {
            effectsVersion = version;
        }
    }

    ReplicationBatchIndex batchIndex() {
        return batchIndex;
    }

    /** Appends the commit record after the last record of a committed batch. */
    void complete(EffectSink files, LastCommittedJournalBatch newHead) {
        appendCommitRecord(files, newHead);
        onCommitted(newHead);
    }

    /** A leader appends the record when it proposes the batch. It reaches the files only once that is committed. */
    void appendCommitRecord(EffectSink files, LastCommittedJournalBatch batch) {
        batchIndex.add(batch.batchId(), commitRecord.write(files, batch));
    }

    /** Any thread. */
    void onCommitted(LastCommittedJournalBatch newHead) {
        head = newHead;
    }

    /** Writes the last commit record to a checkpoint, because recovery does not read the log before it. */
    void complete(CheckpointWriter checkpoint, LastCommittedJournalBatch last) {
        CheckpointEffectSink sink = new CheckpointEffectSink(checkpoint);
        commitRecord.write(sink, last);
        sink.flush();
    }

    @Override
    public void onRecord(JournalRecordView view) {
        onVersion(view.version());
        if (view.type() == ReplicationBatchCommitRecord.TYPE) {
            head = commitRecord.read(view.buffer(), view.offset());
            batchIndex.add(head.batchId(), view.position());
            tailStart = -1;
            isCheckpointForeign = false;
        } else {
            tailStart = tailStart < 0 ? view.position() : tailStart;
            handler.onRecord(view);
        }
    }

    @Override
    public void onEnd(JournalSegment oldest) throws JournalCorruptException {
        handler.onEnd(oldest);
    }

    @Override
    public boolean onCheckpoint(CheckpointReader reader) {
        isCheckpointForeign = true;
        boolean isUsed = handler.onCheckpoint(new CheckpointReader() {
            @Override
            public boolean next(CheckpointBlock block) {
                boolean isThere = reader.next(block);
                if (isThere) {
                    CheckpointEffectSink.read(block, (type, buffer, offset) -> {
                        onVersion(header.wrap(buffer, offset).version());
                        if (type == ReplicationBatchCommitRecord.TYPE) {
                            head = commitRecord.read(buffer, offset);
                            isCheckpointForeign = false;
                        }
                    });
                }
                return isThere;
            }

            @Override
            public long position() {
                return reader.position();
            }

            @Override
            public long length() {
                return reader.length();
            }
        });
        isCheckpointForeign &= isUsed;
        return isUsed;
    }
}
