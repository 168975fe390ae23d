package io.epona.broker.storage.effect;

import org.agrona.MutableDirectBuffer;

/** The destination of effects: a journal or a checkpoint. */
public interface EffectSink {
    /** Reserves space for a record, whose body starts at {@link #claimOffset()} in the returned buffer. */
    MutableDirectBuffer claim(int type, int version, int length);

    /** The buffer offset of the claimed record's body. */
    int claimOffset();

    /** Completes the claimed record, leaves its group open, and returns its position. */
    long append();

    /** Makes the record that was appended last the end of its group. */
    void endGroup();

    /** Completes the claimed record as a group of one, and returns its position. No group may be open. */
    default long commit() {
        long position = append();
        endGroup();
        return position;
    }
}
