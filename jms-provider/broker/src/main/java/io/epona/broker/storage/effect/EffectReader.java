package io.epona.broker.storage.effect;

import org.agrona.DirectBuffer;

/**
 * Decodes effects and passes them to a handler. It allocates only for the first record of each type. Not thread-safe.
 */
public final class EffectReader {
    private final EffectHandler handler;
    private final EffectType.Decoding[] decodings = new EffectType.Decoding[EffectType.values().length];

    public EffectReader(EffectHandler handler) {
        this.handler = handler;
    }

    /** @param offset where the effect's SBE header starts */
    public void read(EffectType type, DirectBuffer buffer, int offset, long position) {
        EffectType.Decoding decoding = decodings[type.ordinal()];
        if (decoding == null) {
            decoding = type.newDecoding(handler);
            decodings[type.ordinal()] = decoding;
        }
        decoding.apply(type.id(), buffer, offset, position);
    }
}
