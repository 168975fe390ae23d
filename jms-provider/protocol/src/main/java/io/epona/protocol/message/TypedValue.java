package io.epona.protocol.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import java.util.ArrayList;
import java.util.List;

/**
 * A property, or an element of a map or stream body, in its encoded form.
 *
 * @param bits the value of a primitive type
 * @param content the value of a text or a byte array
 */
public record TypedValue(byte[] name, ValueKind kind, long bits, byte[] content) {
    /** A value of a primitive type. */
    public TypedValue(byte[] name, ValueKind kind, long bits) {
        this(name, kind, bits, FieldWriter.NOTHING);
    }

    /** @throws UnencodableMessageException if {@link TypedValueCodec} does not support the value's class */
    public static TypedValue of(String name, Object value) {
        return of(Utf8.encode(name), value);
    }

    /** Like {@link #of(String, Object)}, for a name in UTF-8. */
    public static TypedValue of(byte[] name, Object value) {
        ValueKind kind = TypedValueCodec.requireKindOf(value);
        byte[] content = switch (kind) {
            case TEXT -> Utf8.encode((String) value);
            case BYTES -> (byte[]) value;
            default -> FieldWriter.NOTHING;
        };
        return new TypedValue(name, kind, TypedValueCodec.bitsOf(kind, value), content);
    }

    /** Decodes untrusted bytes into a new list. Returns null if they are malformed, as from a faulty client. */
    public static List<TypedValue> decodeAll(byte[] encoded) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(encoded);
        List<TypedValue> values = new ArrayList<>();
        try {
            ValueReader reader = new ValueReader().wrap(buffer, 0, encoded.length);
            while (reader.next()) {
                if (!reader.isEncodable()) {
                    return null;
                }
                values.add(new TypedValue(
                        FieldReader.copy(buffer, reader.nameOffset(), reader.nameLength()),
                        reader.kind(),
                        reader.bits(),
                        FieldReader.copy(buffer, reader.contentOffset(), reader.contentLength())));
            }
            return encoded.length > 0 && reader.position() == encoded.length ? values : null;
        } catch (MalformedMessageException e) {
            return null;
        }
    }

    /** @throws UnencodableMessageException if they are too many or too long */
    public static byte[] encodeAll(List<TypedValue> values) {
        long length = FieldWriter.VALUES_OVERHEAD;
        for (TypedValue value : values) {
            length += FieldWriter.ENTRY_OVERHEAD + (long) value.name.length + value.content.length;
        }
        FieldWriter.requireWithin(length, Protocol.HIGHEST_MESSAGE_LIMIT + Protocol.MAX_MESSAGE_GROWTH);
        NioBuffer buffer = NioBuffer.allocate((int) length);
        FieldWriter out = new FieldWriter();
        out.begin(buffer, 0, buffer.capacity());
        out.putValuesHeader(values.size());
        for (TypedValue value : values) {
            value.writeTo(out);
        }
        return buffer.byteArray();
    }

    void writeTo(FieldWriter out) {
        out.putValue(kind.value(), bits, name, content);
    }
}
