package io.epona.amqp.message;

import io.epona.gateway.message.Utf8Check;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** A cursor over AMQP values in a heap buffer. They must have passed {@link AmqpValueCheck}: sizes are trusted. */
final class AmqpReader {
    /** The result of {@link #scalar} for a decimal, a list, a map, an array and a described value. */
    static final Object UNSUPPORTED = new Object();

    private final byte[] in;
    private final int start;
    private final int limit;
    private int at;

    AmqpReader(ByteBuffer values) {
        in = values.array();
        start = values.arrayOffset() + values.position();
        limit = start + values.remaining();
        at = start;
    }

    /** A big-endian number of up to eight bytes. */
    static long unsignedAt(byte[] bytes, int offset, int width) {
        long value = bytes[offset] & 0xFF;
        for (int i = 1; i < width; i++) {
            value = value << Byte.SIZE | bytes[offset + i] & 0xFF;
        }
        return value;
    }

    boolean hasRemaining() {
        return at < limit;
    }

    int position() {
        return at - start;
    }

    /** The format code of the next value. */
    int peek() {
        return Byte.toUnsignedInt(in[at]);
    }

    /** A view of what has been read since a position. */
    ByteBuffer since(int position) {
        return ByteBuffer.wrap(in).slice(start + position, position() - position);
    }

    void skip() {
        int code = formatCode();
        if (code == FormatCode.DESCRIBED) {
            skip();
            skip();
        } else {
            advance(FormatCode.isSized(code) ? size(code) : FormatCode.width(code));
        }
    }

    /** A view of the next value with its constructor. */
    ByteBuffer encoded() {
        int from = position();
        skip();
        return since(from);
    }

    /** Reads the descriptor of the next value, or returns null if it has none. */
    Object descriptor() {
        if (peek() != FormatCode.DESCRIBED) {
            return null;
        }
        formatCode();
        return scalar();
    }

    /** Moves to the first element of a list or map, and returns the number of elements. Null has none. */
    int enter() {
        int code = formatCode();
        if (!FormatCode.isSized(code)) {
            return 0;
        }
        size(code);
        return size(code);
    }

    /** A view of the content of a binary, string or symbol. Null has an empty one. */
    ByteBuffer content() {
        int code = formatCode();
        int length = code == FormatCode.NULL ? 0 : size(code);
        return since(advance(length) - start);
    }

    /** Reads a string or symbol as well-formed UTF-8: malformed bytes become U+FFFD, as in {@link #scalar}. */
    byte[] utf8() {
        int length = size(formatCode());
        int from = advance(length);
        return Utf8Check.isValid(in, from, length)
                ? Arrays.copyOfRange(in, from, at)
                : new String(in, from, length, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads a value. An unsigned number becomes the next wider signed one, except an {@link UnsignedLong}. A timestamp
     * becomes a Long, a symbol a String, and so does a char that a Character cannot hold.
     */
    Object scalar() {
        int code = peek();
        if (FormatCode.isText(code) || FormatCode.isBinary(code)) {
            int from = advance(size(formatCode()));
            return FormatCode.isText(code)
                    ? new String(in, from, at - from, StandardCharsets.UTF_8)
                    : Arrays.copyOfRange(in, from, at);
        } else if (code == FormatCode.DESCRIBED || FormatCode.isSized(code)) {
            skip();
            return UNSUPPORTED;
        }
        int width = FormatCode.width(formatCode());
        int from = advance(width);
        long bits = width == 0 ? 0 : unsignedAt(in, from, Math.min(width, Long.BYTES));
        return code == FormatCode.UUID
                ? new UUID(bits, unsignedAt(in, from + Long.BYTES, Long.BYTES))
                : fixedWidth(code, bits);
    }

    private static Object fixedWidth(int code, long bits) {
        return switch (code) {
            case FormatCode.NULL -> null;
            case FormatCode.TRUE -> true;
            case FormatCode.FALSE -> false;
            case FormatCode.BOOLEAN -> bits != 0;
            case FormatCode.BYTE -> (byte) bits;
            case FormatCode.UBYTE, FormatCode.SHORT -> (short) bits;
            case FormatCode.SMALL_INT -> (int) (byte) bits;
            case FormatCode.USHORT, FormatCode.INT -> (int) bits;
            case FormatCode.SMALL_LONG -> (long) (byte) bits;
            case FormatCode.UINT0, FormatCode.SMALL_UINT, FormatCode.UINT, FormatCode.LONG, FormatCode.TIMESTAMP ->
                bits;
            case FormatCode.ULONG0, FormatCode.SMALL_ULONG, FormatCode.ULONG -> UnsignedLong.valueOf(bits);
            case FormatCode.FLOAT -> Float.intBitsToFloat((int) bits);
            case FormatCode.DOUBLE -> Double.longBitsToDouble(bits);
            case FormatCode.CHAR -> character((int) bits);
            default -> UNSUPPORTED;
        };
    }

    private static Object character(int codePoint) {
        if (Character.isBmpCodePoint(codePoint)) {
            return (char) codePoint;
        }
        return Character.isValidCodePoint(codePoint) ? Character.toString(codePoint) : UNSUPPORTED;
    }

    private int formatCode() {
        return Byte.toUnsignedInt(in[advance(1)]);
    }

    private int size(int code) {
        int width = FormatCode.width(code);
        return (int) unsignedAt(in, advance(width), width);
    }

    /** Returns the index of the bytes that it skips. The array may have another client's bytes beyond the limit. */
    private int advance(int length) {
        int from = Objects.checkFromIndexSize(at, length, limit);
        at = from + length;
        return from;
    }
}
