package io.epona.protocol.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import io.epona.protocol.wire.ValuesEncoder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;

/**
 * A property, or an element of a map or stream body, in its encoded form.
 *
 * @param bits the value of a primitive type
 * @param content the value of a text or a byte array
 */
public record TypedValue(byte[] name, ValueKind kind, long bits, byte[] content) {
    private static final byte[] NOTHING = {};

    /** A value of a primitive type. */
    public TypedValue(byte[] name, ValueKind kind, long bits) {
        this(name, kind, bits, NOTHING);
    }

    /** @param value a string, boolean, int or long */
    public static TypedValue of(String name, Object value) {
        byte[] encodedName = name.getBytes(StandardCharsets.UTF_8);
        if (value instanceof String text) {
            return new TypedValue(encodedName, ValueKind.TEXT, 0, text.getBytes(StandardCharsets.UTF_8));
        } else if (value instanceof Boolean flag) {
            return new TypedValue(encodedName, ValueKind.BOOLEAN, flag ? 1 : 0);
        }
        ValueKind kind = value instanceof Integer ? ValueKind.INT : ValueKind.LONG;
        return new TypedValue(encodedName, kind, ((Number) value).longValue());
    }

    /**
     * The length of the values at the start of a message's properties. What follows them is its <em>envelope</em>: bytes
     * that only a gateway understands, and that every copy of the message must keep.
     *
     * @return the whole length if the values are malformed
     */
    public static int valuesLength(DirectBuffer properties, int offset, int length) {
        int end = offset + length;
        if (length < Protocol.HEADER_LENGTH) {
            return length;
        }
        long at = offset + Protocol.HEADER_LENGTH + unsignedShort(properties, offset);
        if (at + ValuesDecoder.EntriesDecoder.HEADER_SIZE > end) {
            return length;
        }
        int blockLength = unsignedShort(properties, (int) at);
        int count = unsignedShort(properties, (int) at + Short.BYTES);
        at += ValuesDecoder.EntriesDecoder.HEADER_SIZE;
        for (int i = 0; i < count; i++) {
            at += blockLength;
            if (at + Short.BYTES > end) {
                return length;
            }
            at += Short.BYTES + unsignedShort(properties, (int) at);
            if (at + Integer.BYTES > end) {
                return length;
            }
            at += Integer.BYTES + Integer.toUnsignedLong(properties.getInt((int) at, ByteOrder.LITTLE_ENDIAN));
        }
        return (int) Math.min(at - offset, length);
    }

    private static int unsignedShort(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset, ByteOrder.LITTLE_ENDIAN));
    }

    /** Decodes untrusted bytes into a new list. Returns null if they are malformed, as from a faulty client. */
    public static List<TypedValue> decodeAll(byte[] encoded) {
        try {
            NioBuffer buffer = new NioBuffer();
            buffer.wrap(encoded);
            ValuesDecoder decoder = new ValuesDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
            // A length of 65,535 can be decoded, but not encoded again.
            int nameLimit = Math.min(encoded.length, Protocol.MAX_TEXT_LENGTH + 1);
            List<TypedValue> values = new ArrayList<>();
            for (ValuesDecoder.EntriesDecoder entry : decoder.entries()) {
                ValueKind kind = ValueKind.get(entry.kindRaw());
                long bits = entry.bits();
                byte[] name = new byte[Objects.checkIndex(entry.nameLength(), nameLimit)];
                entry.getName(name, 0, name.length);
                byte[] content = new byte[Objects.checkIndex(entry.contentLength(), encoded.length)];
                entry.getContent(content, 0, content.length);
                values.add(new TypedValue(name, kind, bits, content));
            }
            return decoder.limit() == encoded.length ? values : null;
        } catch (IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException e) {
            return null;
        }
    }

    /** @param values at most {@link Protocol#MAX_GROUP_COUNT} */
    public static byte[] encodeAll(List<TypedValue> values) {
        int length = Protocol.HEADER_LENGTH + ValuesEncoder.BLOCK_LENGTH + ValuesEncoder.EntriesEncoder.HEADER_SIZE;
        byte[] bytes = new byte
                [length + values.stream().mapToInt(TypedValue::encodedLength).sum()];
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        ValuesEncoder.EntriesEncoder entries = new ValuesEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .entriesCount(values.size());
        for (TypedValue value : values) {
            entries.next()
                    .kind(value.kind)
                    .bits(value.bits)
                    .putName(value.name, 0, value.name.length)
                    .putContent(value.content, 0, value.content.length);
        }
        return bytes;
    }

    private int encodedLength() {
        return ValuesEncoder.EntriesEncoder.sbeBlockLength()
                + ValuesEncoder.EntriesEncoder.nameHeaderLength()
                + name.length
                + ValuesEncoder.EntriesEncoder.contentHeaderLength()
                + content.length;
    }
}
