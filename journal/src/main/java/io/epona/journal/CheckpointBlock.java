package io.epona.journal;

import org.agrona.DirectBuffer;

/** A reusable flyweight over one checkpoint block in memory. */
public final class CheckpointBlock {
    private DirectBuffer buffer;
    private int offset;
    private int length;

    /** The buffer that holds the block at {@link #offset()}. Must not be modified. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    void point(DirectBuffer newBuffer, int newOffset, int newLength) {
        buffer = newBuffer;
        offset = newOffset;
        length = newLength;
    }
}
