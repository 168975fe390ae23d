package io.epona.broker.store;

import io.epona.broker.effects.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** Marks each effect with the {@linkplain EffectsFormat active version}, and rejects effect types of a later one. */
final class VersionedSink {
    private final EffectSink sink;
    private final EffectsFormat format;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private MutableDirectBuffer claimed;

    VersionedSink(EffectSink sink, EffectsFormat format) {
        this.sink = sink;
        this.format = format;
    }

    /** @throws IllegalStateException if the active version lacks the type: an older node would stop on reading it */
    MutableDirectBuffer claim(int type, int length) {
        if (!format.allows(EffectsFormat.sinceVersion(type))) {
            throw new IllegalStateException("effect is newer than the active format: recordType=" + type
                    + " sinceVersion=" + EffectsFormat.sinceVersion(type) + " activeVersion=" + format.active());
        }
        claimed = sink.claim(type, format.active(), length);
        return claimed;
    }

    int claimOffset() {
        return sink.claimOffset();
    }

    long commit(boolean endsGroup) {
        if (format.active() != EffectsFormat.SUPPORTED) {
            // The generated encoders always write the version of the schema.
            header.wrap(claimed, sink.claimOffset()).version(format.active());
        }
        return sink.commit(endsGroup);
    }
}
