package io.epona.protocol.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/** Reads and compares the fields of an encoded message in place. */
public final class FieldReader {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private FieldReader() {}

    static int unsignedShort(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset, ByteOrder.LITTLE_ENDIAN));
    }

    /** Throws unless a field fits into the remaining bytes. */
    static void requireRemaining(long length, int remaining) {
        if (length > remaining) {
            throw new MalformedMessageException(
                    "message field is longer than the message: length=" + length + " remaining=" + remaining);
        }
    }

    static byte[] copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    /** Whether a range of a buffer has exactly these bytes. */
    public static boolean hasContent(DirectBuffer buffer, int offset, int length, byte[] content) {
        return content.length == length && startsWith(buffer, offset, content);
    }

    private static boolean startsWith(DirectBuffer buffer, int offset, byte[] content) {
        byte[] array = buffer.byteArray();
        if (array != null) {
            buffer.boundsCheck(offset, content.length);
            int from = buffer.wrapAdjustment() + offset;
            return Arrays.equals(content, 0, content.length, array, from, from + content.length);
        }
        int at = content.length;
        if (at < Long.BYTES) {
            while (at > 0 && content[at - 1] == buffer.getByte(offset + at - 1)) {
                at--;
            }
            return at == 0;
        }
        // Compare from the end, where similar names differ. The last step may overlap the one before.
        do {
            at = Math.max(0, at - Long.BYTES);
            if ((long) LONGS.get(content, at) != buffer.getLong(offset + at, ByteOrder.LITTLE_ENDIAN)) {
                return false;
            }
        } while (at > 0);
        return true;
    }
}
