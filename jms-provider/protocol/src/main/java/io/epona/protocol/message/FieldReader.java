package io.epona.protocol.message;

import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/** The reads that {@link EncodedMessage} and {@link ValueReader} share. */
final class FieldReader {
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

    static boolean hasContent(DirectBuffer buffer, int offset, int length, byte[] content) {
        if (content.length != length) {
            return false;
        }
        byte[] array = buffer.byteArray();
        if (array != null) {
            buffer.boundsCheck(offset, length);
            int from = buffer.wrapAdjustment() + offset;
            return Arrays.equals(content, 0, length, array, from, from + length);
        }
        for (int i = 0; i < length; i++) {
            if (content[i] != buffer.getByte(offset + i)) {
                return false;
            }
        }
        return true;
    }
}
