package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ProducerAdvancedEncoder;
import io.epona.broker.effects.ProducerForgottenEncoder;
import io.epona.broker.effects.SequenceRejectedEncoder;
import io.epona.broker.effects.TransactionCommittedEncoder;
import io.epona.protocol.ErrorCode;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the effects that track producer sequences for deduplication; the {@link JournalEffectWriter} commits them.
 */
final class ProducerSequenceRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    private final VersionCheckingEffectSink sink;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ProducerAdvancedEncoder producerAdvanced = new ProducerAdvancedEncoder();
    private final TransactionCommittedEncoder transactionCommitted = new TransactionCommittedEncoder();
    private final SequenceRejectedEncoder sequenceRejected = new SequenceRejectedEncoder();
    private final ProducerForgottenEncoder producerForgotten = new ProducerForgottenEncoder();

    ProducerSequenceRecordEncoder(VersionCheckingEffectSink sink) {
        this.sink = sink;
    }

    void advanced(long producerId, long sequence) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.PRODUCER_ADVANCED, HEADER + ProducerAdvancedEncoder.BLOCK_LENGTH);
        producerAdvanced
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .producerId(producerId)
                .sequence(sequence);
    }

    void transactionCommitted(long producerId, long sequence) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.TRANSACTION_COMMITTED, HEADER + TransactionCommittedEncoder.BLOCK_LENGTH);
        transactionCommitted
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .producerId(producerId)
                .sequence(sequence);
    }

    /** @param earlierCount how many sequences directly before it were rejected likewise */
    void sequenceRejected(long producerId, long sequence, int earlierCount, ErrorCode code) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.SEQUENCE_REJECTED, HEADER + SequenceRejectedEncoder.BLOCK_LENGTH);
        sequenceRejected
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .producerId(producerId)
                .sequence(sequence)
                .code(code.number())
                .earlierCount(earlierCount);
    }

    void forgotten(long producerId) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.PRODUCER_FORGOTTEN, HEADER + ProducerForgottenEncoder.BLOCK_LENGTH);
        producerForgotten.wrapAndApplyHeader(buffer, sink.claimOffset(), header).producerId(producerId);
    }
}
