package io.epona.broker.replica;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.BatchAgreedEncoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.storage.effect.EffectSink;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The record written after each batch in a node's journal. After a restart it tells the node how far it had applied the
 * Raft log.
 */
final class ReplicationBatchCommitRecord {
    static final int TYPE = BatchAgreedDecoder.TEMPLATE_ID;

    private static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + BatchAgreedEncoder.BLOCK_LENGTH;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final BatchAgreedEncoder encoder = new BatchAgreedEncoder();
    private final BatchAgreedDecoder decoder = new BatchAgreedDecoder();

    /** Appends the record and returns its position. */
    long write(EffectSink sink, LastCommittedJournalBatch lastCommitted) {
        // The lowest version that has the fields, since the highest version in a journal counts as the active one.
        int version =
                lastCommitted.clusterId() == 0 ? EffectsSchemaVersions.BASELINE : ReplicationBatchHeader.SINCE_VERSION;
        MutableDirectBuffer buffer = sink.claim(TYPE, version, LENGTH);
        encoder.wrapAndApplyHeader(buffer, sink.claimOffset(), headerEncoder)
                .term(lastCommitted.batchId().term())
                .sequence(lastCommitted.batchId().sequence())
                .logPosition(lastCommitted.logPosition())
                .clusterId(lastCommitted.clusterId())
                .hash(lastCommitted.hash());
        headerEncoder.version(version);
        return sink.commit();
    }

    LastCommittedJournalBatch read(DirectBuffer buffer, int offset) {
        decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        boolean isLinked = headerDecoder.version() >= ReplicationBatchHeader.SINCE_VERSION;
        return new LastCommittedJournalBatch(
                new BatchId(decoder.term(), decoder.sequence()),
                decoder.logPosition(),
                isLinked ? decoder.clusterId() : 0,
                isLinked ? decoder.hash() : 0);
    }
}
