package io.epona.amqp.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** Writes AMQP values into a buffer that grows, and is reused for the next message. Not thread-safe. */
final class AmqpWriter {
    private static final int INITIAL_CAPACITY = 4096;

    /** A buffer that grew beyond this is not kept. */
    private static final int KEPT_CAPACITY = 64 * 1024;

    private static final int MAX_FIXED_LENGTH = 1 + 2 * Long.BYTES;

    private ByteBuffer out = ByteBuffer.allocate(INITIAL_CAPACITY);

    /** Discards what has been written. */
    void clear() {
        out = out.capacity() > KEPT_CAPACITY ? ByteBuffer.allocate(INITIAL_CAPACITY) : out.clear();
    }

    /** Returns what has been written, and discards it here. */
    Payload finish() {
        return finish(ByteBuffer.allocate(0));
    }

    /** Like {@link #finish()}, with further bytes that are not copied. */
    Payload finish(ByteBuffer tail) {
        Payload finished = new Payload(Arrays.copyOf(out.array(), out.position()), tail);
        clear();
        return finished;
    }

    /** Writes the descriptor of a section, whose value must follow. */
    void section(Section section) {
        code(FormatCode.DESCRIBED).put((byte) FormatCode.SMALL_ULONG).put((byte) section.code());
    }

    /** Begins a list or map, and returns its start for {@link #end}. */
    int begin(int wideCode) {
        return code(wideCode).putLong(0).position();
    }

    /** @param count the number of elements; for a map, keys and values together */
    void end(int start, int count) {
        out.putInt(start - 2 * Integer.BYTES, out.position() - start + Integer.BYTES);
        out.putInt(start - Integer.BYTES, count);
    }

    /** Copies bytes, and leaves the position of their buffer. */
    void raw(ByteBuffer bytes) {
        room(bytes.remaining()).put(bytes.duplicate());
    }

    /** Writes the constructor and the size of a binary, string or symbol, whose content must follow. */
    void size(int narrowCode, int size) {
        if (size <= 0xFF) {
            code(narrowCode).put((byte) size);
        } else {
            code(narrowCode + FormatCode.WIDE).putInt(size);
        }
    }

    void ubyte(int value) {
        code(FormatCode.UBYTE).put((byte) value);
    }

    void uint(int bits) {
        code(FormatCode.UINT).putInt(bits);
    }

    /** Writes null for 0. */
    void timestamp(long timeMs) {
        if (timeMs == 0) {
            value(null);
        } else {
            code(FormatCode.TIMESTAMP).putLong(timeMs);
        }
    }

    void symbol(String text) {
        if (text == null) {
            value(null);
        } else {
            sized(FormatCode.SYMBOL8, text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Writes a value of a JMS message, a UUID or an unsigned long. */
    void value(Object value) {
        switch (value) {
            case null -> code(FormatCode.NULL);
            case String text -> sized(FormatCode.STRING8, text.getBytes(StandardCharsets.UTF_8));
            case Integer number -> code(FormatCode.INT).putInt(number);
            case Byte number -> code(FormatCode.BYTE).put(number);
            case Short number -> code(FormatCode.SHORT).putShort(number);
            case Float number -> code(FormatCode.FLOAT).putFloat(number);
            case Double number -> code(FormatCode.DOUBLE).putDouble(number);
            case UnsignedLong number -> code(FormatCode.ULONG).putLong(number.longValue());
            case Number number -> code(FormatCode.LONG).putLong(number.longValue());
            case Boolean isTrue -> code(isTrue ? FormatCode.TRUE : FormatCode.FALSE);
            case Character character -> code(FormatCode.CHAR).putInt(character);
            case UUID id ->
                code(FormatCode.UUID).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
            default -> sized(FormatCode.BINARY8, (byte[]) value);
        }
    }

    private void sized(int narrowCode, byte[] content) {
        size(narrowCode, content.length);
        room(content.length).put(content);
    }

    /** Writes a format code, and leaves room for any fixed-width value. */
    private ByteBuffer code(int code) {
        return room(MAX_FIXED_LENGTH).put((byte) code);
    }

    private ByteBuffer room(int length) {
        if (out.remaining() < length) {
            int capacity = Math.max(out.position() + length, out.capacity() + out.capacity() / 2);
            out = ByteBuffer.allocate(capacity).put(out.flip());
        }
        return out;
    }
}
