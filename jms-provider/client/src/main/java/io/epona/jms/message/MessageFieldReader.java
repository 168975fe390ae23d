package io.epona.jms.message;

import jakarta.jms.JMSException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * Reads the fields of one encoded message, or group of values. Unlike a generated codec, it does not trust their lengths.
 * Offsets are relative to the slice. Not thread-safe.
 *
 * <p>A variable-length field that extends beyond the end throws a JMSException; a number or length prefix that lies beyond
 * the end throws an {@link IndexOutOfBoundsException}.
 */
final class MessageFieldReader {
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] array;
    private final int base;
    private final int length;
    private int position;

    MessageFieldReader(ByteArraySlice slice) {
        array = slice.array();
        base = slice.offset();
        length = slice.length();
    }

    short uint8At(int offset) {
        return (short) Byte.toUnsignedInt(array[index(offset, Byte.BYTES)]);
    }

    int uint16At(int offset) {
        return Short.toUnsignedInt((short) SHORT.get(array, index(offset, Short.BYTES)));
    }

    long int64At(int offset) {
        return (long) LONG.get(array, index(offset, Long.BYTES));
    }

    private int index(int offset, int size) {
        return base + Objects.checkIndex(offset, length - size + 1);
    }

    /** The offset of the next variable-length field. */
    int position() {
        return position;
    }

    void position(int newPosition) {
        position = newPosition;
    }

    ByteArraySlice shortData() throws JMSException {
        return take(Short.BYTES, uint16At(position));
    }

    ByteArraySlice data() throws JMSException {
        return take(Integer.BYTES, Integer.toUnsignedLong((int) INT.get(array, index(position, Integer.BYTES))));
    }

    private ByteArraySlice take(int headerLength, long fieldLength) throws JMSException {
        int from = position + headerLength;
        if (fieldLength > length - from) {
            throw tooLong(from, fieldLength, length);
        }
        position = from + (int) fieldLength;
        return new ByteArraySlice(array, base + from, (int) fieldLength);
    }

    private static JMSException tooLong(int offset, long fieldLength, int messageLength) {
        return MessageExceptionFactory.malformed("message field is longer than the message: offset=" + offset
                + " length=" + fieldLength + " messageLength=" + messageLength);
    }
}
