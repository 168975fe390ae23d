package io.epona.broker.replica;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.BatchAgreedEncoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.store.EffectSink;
import io.epona.broker.store.EffectsFormat;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The record behind each batch in a node's files, by which the node knows after a restart how far it had come. */
final class AgreedRecord {
    static final int TYPE = BatchAgreedDecoder.TEMPLATE_ID;

    private static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + BatchAgreedEncoder.BLOCK_LENGTH;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final BatchAgreedEncoder encoder = new BatchAgreedEncoder();
    private final BatchAgreedDecoder decoder = new BatchAgreedDecoder();

    /** Writes one; where it is. */
    long write(EffectSink sink, Place place, long logPosition) {
        MutableDirectBuffer buffer = sink.claim(TYPE, EffectsFormat.BASELINE, LENGTH);
        encoder.wrapAndApplyHeader(buffer, sink.claimOffset(), headerEncoder)
                .term(place.term())
                .sequence(place.sequence())
                .logPosition(logPosition);
        // Every release reads this record, and a resync copies it to nodes of any of them.
        headerEncoder.version(EffectsFormat.BASELINE);
        return sink.commit(true);
    }

    /** Reads one; valid until the next is read. */
    void read(DirectBuffer buffer, int offset) {
        decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
    }

    Place place() {
        return new Place(decoder.term(), decoder.sequence());
    }

    long logPosition() {
        return decoder.logPosition();
    }
}
