package io.epona.gateway.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.message.ValueReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Converts between collections and the encoded body of a map or stream message, or encoded properties. A
 * value is null, a Boolean, Byte, Short, Character, Integer, Long, Float, Double, String or byte array.
 */
public final class Values {
    private Values() {}

    /** Encodes properties, or the body of a map message. */
    public static byte[] encode(Map<String, ?> named) throws InvalidMessageException {
        return encode(named.keySet(), named.values());
    }

    /** Encodes the body of a stream message. */
    public static byte[] encode(List<?> unnamed) throws InvalidMessageException {
        return encode(Collections.nCopies(unnamed.size(), ""), unnamed);
    }

    /** Decodes named values from a heap buffer, and moves its position past them. An empty buffer has none. */
    public static Map<String, Object> decodeMap(ByteBuffer encoded) throws InvalidMessageException {
        Map<String, Object> values = new LinkedHashMap<>();
        decode(encoded, values::put);
        return values;
    }

    /** As {@link #decodeMap}, for the body of a stream message. */
    public static List<Object> decodeList(ByteBuffer encoded) throws InvalidMessageException {
        List<Object> values = new ArrayList<>();
        decode(encoded, (_, value) -> values.add(value));
        return values;
    }

    private static byte[] encode(Collection<String> names, Collection<?> values) throws InvalidMessageException {
        try {
            List<TypedValue> typed = new ArrayList<>(values.size());
            Iterator<String> name = names.iterator();
            for (Object value : values) {
                typed.add(TypedValue.of(Objects.requireNonNullElse(name.next(), ""), value));
            }
            return TypedValue.encodeAll(typed);
        } catch (UnencodableMessageException e) {
            throw new InvalidMessageException(e.getMessage());
        }
    }

    private static void decode(ByteBuffer encoded, BiConsumer<String, Object> target) throws InvalidMessageException {
        NioBuffer view = new NioBuffer();
        view.wrap(encoded);
        try {
            ValueReader reader = new ValueReader().wrap(view, encoded.position(), encoded.remaining());
            while (reader.next()) {
                target.accept(reader.name(), reader.value());
            }
            encoded.position(reader.position());
        } catch (MalformedMessageException e) {
            throw new InvalidMessageException(e.getMessage());
        }
    }
}
