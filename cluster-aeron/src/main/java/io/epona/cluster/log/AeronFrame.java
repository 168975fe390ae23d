package io.epona.cluster.log;

import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/** A view of a recorded frame. Unlike {@link DataHeaderFlyweight} it needs no JVM flags, which offline tools lack. */
final class AeronFrame {
    private final ByteBuffer bytes;
    private int offset;

    AeronFrame(byte[] window) {
        bytes = ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN);
    }

    void moveTo(int newOffset) {
        offset = newOffset;
    }

    int frameLength() {
        return bytes.getInt(offset + DataHeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET);
    }

    int version() {
        return Byte.toUnsignedInt(bytes.get(offset + DataHeaderFlyweight.VERSION_FIELD_OFFSET));
    }

    int flags() {
        return Byte.toUnsignedInt(bytes.get(offset + DataHeaderFlyweight.FLAGS_FIELD_OFFSET));
    }

    int headerType() {
        return Short.toUnsignedInt(bytes.getShort(offset + DataHeaderFlyweight.TYPE_FIELD_OFFSET));
    }

    int termOffset() {
        return bytes.getInt(offset + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET);
    }

    int sessionId() {
        return bytes.getInt(offset + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
    }

    int termId() {
        return bytes.getInt(offset + DataHeaderFlyweight.TERM_ID_FIELD_OFFSET);
    }

    /** Where the write began that contained the frame. Meaningless if the frame was written with another key. */
    long writeStart(long key) {
        return bytes.getLong(offset + DataHeaderFlyweight.RESERVED_VALUE_OFFSET) ^ key;
    }

    /** Returns the length of the payload. */
    int copyPayload(MutableDirectBuffer target, int targetOffset) {
        int length = frameLength() - DataHeaderFlyweight.HEADER_LENGTH;
        target.putBytes(targetOffset, bytes.array(), offset + DataHeaderFlyweight.HEADER_LENGTH, length);
        return length;
    }
}
