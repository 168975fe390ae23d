package io.epona.broker.storage.effect;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Frames a journal record on its way to a follower or a standby: body length (4 bytes), type (2) and version (2), then
 * the body. The highest bit of the type marks the end of a group. Each method takes the offset of the prefix.
 */
public final class RecordPrefix {
    public static final int LENGTH = 8;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int TYPE_OFFSET = 4;
    private static final int VERSION_OFFSET = 6;
    private static final int ENDS_GROUP = 0x8000;

    private RecordPrefix() {}

    /** Writes the prefix of a record that does not end its group. */
    public static void write(MutableDirectBuffer buffer, int offset, int type, int version, int bodyLength) {
        buffer.putInt(offset, bodyLength, ORDER);
        buffer.putShort(offset + TYPE_OFFSET, (short) type, ORDER);
        buffer.putShort(offset + VERSION_OFFSET, (short) version, ORDER);
    }

    public static void setEndsGroup(MutableDirectBuffer buffer, int offset) {
        buffer.putShort(offset + TYPE_OFFSET, (short) (type(buffer, offset) | ENDS_GROUP), ORDER);
    }

    public static int bodyLength(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset, ORDER);
    }

    public static int type(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset + TYPE_OFFSET, ORDER)) & ~ENDS_GROUP;
    }

    public static int version(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset + VERSION_OFFSET, ORDER));
    }

    public static boolean endsGroup(DirectBuffer buffer, int offset) {
        return (buffer.getShort(offset + TYPE_OFFSET, ORDER) & ENDS_GROUP) != 0;
    }
}
