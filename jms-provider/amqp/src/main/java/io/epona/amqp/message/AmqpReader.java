package io.epona.amqp.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** A cursor over AMQP values in a heap buffer. They must have passed {@link AmqpValueCheck}: sizes are trusted. */
final class AmqpReader {
    /** The result of {@link #scalar} for a decimal, a list, a map, an array and a described value. */
    static final Object UNSUPPORTED = new Object();

    private final ByteBuffer in;

    AmqpReader(ByteBuffer values) {
        in = values.slice();
    }

    boolean hasRemaining() {
        return in.hasRemaining();
    }

    int position() {
        return in.position();
    }

    /** The format code of the next value. */
    int peek() {
        return Byte.toUnsignedInt(in.get(in.position()));
    }

    /** A view of what has been read since a position. */
    ByteBuffer since(int start) {
        return in.slice(start, in.position() - start);
    }

    void skip() {
        int code = formatCode();
        if (code == FormatCode.DESCRIBED) {
            skip();
            skip();
        } else {
            int length = FormatCode.isSized(code) ? size(code) : FormatCode.width(code);
            in.position(in.position() + length);
        }
    }

    /** A view of the next value with its constructor. */
    ByteBuffer encoded() {
        int start = in.position();
        skip();
        return since(start);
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
        in.position(in.position() + length);
        return since(in.position() - length);
    }

    /**
     * Reads a value. An unsigned number becomes the next wider signed one, except an {@link UnsignedLong}. A timestamp
     * becomes a Long, a symbol a String, and so does a char that a Character cannot hold.
     */
    Object scalar() {
        int code = peek();
        if (FormatCode.isText(code)) {
            ByteBuffer text = content();
            return new String(text.array(), text.arrayOffset(), text.remaining(), StandardCharsets.UTF_8);
        } else if (FormatCode.isBinary(code)) {
            ByteBuffer bytes = content();
            return Arrays.copyOfRange(bytes.array(), bytes.arrayOffset(), bytes.arrayOffset() + bytes.remaining());
        }
        int start = in.position();
        Object value = fixedWidth(formatCode());
        if (value == UNSUPPORTED) {
            in.position(start);
            skip();
        }
        return value;
    }

    private Object fixedWidth(int code) {
        return switch (code) {
            case FormatCode.NULL -> null;
            case FormatCode.TRUE -> true;
            case FormatCode.FALSE -> false;
            case FormatCode.BOOLEAN -> in.get() != 0;
            case FormatCode.BYTE -> in.get();
            case FormatCode.UBYTE -> (short) Byte.toUnsignedInt(in.get());
            case FormatCode.SHORT -> in.getShort();
            case FormatCode.USHORT -> (int) in.getChar();
            case FormatCode.SMALL_INT -> (int) in.get();
            case FormatCode.INT -> in.getInt();
            case FormatCode.UINT0 -> 0L;
            case FormatCode.SMALL_UINT -> Byte.toUnsignedLong(in.get());
            case FormatCode.UINT -> Integer.toUnsignedLong(in.getInt());
            case FormatCode.SMALL_LONG -> (long) in.get();
            case FormatCode.LONG, FormatCode.TIMESTAMP -> in.getLong();
            case FormatCode.ULONG0 -> UnsignedLong.ZERO;
            case FormatCode.SMALL_ULONG -> UnsignedLong.valueOf(Byte.toUnsignedLong(in.get()));
            case FormatCode.ULONG -> new UnsignedLong(in.getLong());
            case FormatCode.FLOAT -> in.getFloat();
            case FormatCode.DOUBLE -> in.getDouble();
            case FormatCode.CHAR -> character(in.getInt());
            case FormatCode.UUID -> new UUID(in.getLong(), in.getLong());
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
        return Byte.toUnsignedInt(in.get());
    }

    private int size(int code) {
        return FormatCode.width(code) == Byte.BYTES ? Byte.toUnsignedInt(in.get()) : in.getInt();
    }
}
