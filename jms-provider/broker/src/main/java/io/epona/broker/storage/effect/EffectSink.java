package io.epona.broker.storage.effect;

import org.agrona.MutableDirectBuffer;

/** The destination of effects: a journal or a checkpoint. The methods behave like the journal's of the same name. */
public interface EffectSink {
    /** Reserves space for a record, whose body starts at {@link #claimOffset()} in the returned buffer. */
    MutableDirectBuffer claim(int type, int version, int length);

    /** The buffer offset of the claimed record's body. */
    int claimOffset();

    /** Completes the claimed record, optionally ending its group, and returns its position. */
    long commit(boolean endsGroup);
}
