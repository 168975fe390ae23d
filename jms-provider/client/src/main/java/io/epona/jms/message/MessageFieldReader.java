package io.epona.jms.message;

import io.epona.buffer.NioBuffer;
import jakarta.jms.JMSException;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Reads consecutive variable-length fields. Unlike a generated codec, it does not trust their lengths. Not thread-safe.
 *
 * <p>A field that extends beyond the end throws a JMSException; a length prefix that lies beyond the end throws the
 * buffer's {@link IndexOutOfBoundsException}.
 */
final class MessageFieldReader {
    private final NioBuffer buffer = new NioBuffer();
    private byte[] array;
    private int base;
    private int position;

    void wrap(ByteArraySlice slice) {
        array = slice.array();
        base = slice.offset();
        position = 0;
        buffer.wrap(array, base, slice.length());
    }

    DirectBuffer buffer() {
        return buffer;
    }

    int position() {
        return position;
    }

    void position(int newPosition) {
        position = newPosition;
    }

    ByteArraySlice shortData() throws JMSException {
        return take(Short.BYTES, Short.toUnsignedInt(buffer.getShort(position, ByteOrder.LITTLE_ENDIAN)));
    }

    ByteArraySlice data() throws JMSException {
        return take(Integer.BYTES, Integer.toUnsignedLong(buffer.getInt(position, ByteOrder.LITTLE_ENDIAN)));
    }

    private ByteArraySlice take(int headerLength, long length) throws JMSException {
        int from = position + headerLength;
        if (length > buffer.capacity() - from) {
            throw MessageExceptionFactory.malformed("message field is longer than the message: offset=" + from
                    + " length=" + length + " messageLength=" + buffer.capacity());
        }
        position = from + (int) length;
        return new ByteArraySlice(array, base + from, (int) length);
    }
}
