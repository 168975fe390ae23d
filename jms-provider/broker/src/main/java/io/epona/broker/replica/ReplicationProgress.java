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
    private final JournalRecoveryHandler broker;
    private final ReplicationBatchCommitRecord agreed = new ReplicationBatchCommitRecord();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ReplicationBatchIndex marks;
    private volatile LastCommittedJournalBatch head = LastCommittedJournalBatch.START;
    private long tailStart = -1;
    private boolean isCheckpointForeign;
    private volatile int effectsVersion = EffectsSchemaVersions.BASELINE;

    ReplicationProgress(JournalRecoveryHandler broker, ReplicationBatchIndex marks) {
        this.broker = broker;
        this.marks = marks;
    }

    /** Any thread. */
    LastCommittedJournalBatch head() {
        return head;
    }

    Place batchId() {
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

    ReplicationBatchIndex marks() {
        return marks;
    }

    /** Appends the commit record after the last record of a batch. */
    void complete(EffectSink files, LastCommittedJournalBatch newHead) {
        head = newHead;
        marks.add(newHead.batchId(), agreed.write(files, newHead));
    }

    /** Writes the commit record to a checkpoint, because recovery does not read the log before it. */
    void complete(CheckpointWriter checkpoint) {
        CheckpointEffectSink sink = new CheckpointEffectSink(checkpoint);
        agreed.write(sink, head);
        sink.flush();
    }

    @Override
    public void onRecord(JournalRecordView view) {
        onVersion(view.version());
        if (view.type() == ReplicationBatchCommitRecord.TYPE) {
            head = agreed.read(view.buffer(), view.offset());
            marks.add(head.batchId(), view.position());
            tailStart = -1;
            isCheckpointForeign = false;
        } else {
            tailStart = tailStart < 0 ? view.position() : tailStart;
            broker.onRecord(view);
        }
    }

    @Override
    public void onEnd(JournalSegment oldest) throws JournalCorruptException {
        broker.onEnd(oldest);
    }

    @Override
    public boolean onCheckpoint(CheckpointReader reader) {
        isCheckpointForeign = true;
        boolean isUsed = broker.onCheckpoint(new CheckpointReader() {
            @Override
            public boolean next(CheckpointBlock block) {
                boolean isThere = reader.next(block);
                if (isThere) {
                    CheckpointEffectSink.read(block, (type, buffer, offset) -> {
                        onVersion(header.wrap(buffer, offset).version());
                        if (type == ReplicationBatchCommitRecord.TYPE) {
                            head = agreed.read(buffer, offset);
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
