package io.epona.gateway.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.ValueKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Decodes the body of a map or stream message, or encoded properties, into collections. A value is null, a Boolean,
 * Byte, Short, Character, Integer, Long, Float, Double, String or byte array.
 */
public final class Values {
    private Values() {}

    /** Decodes named values from a heap buffer, and moves its position past them. An empty buffer has none. */
    public static Map<String, Object> decodeMap(ByteBuffer encoded) throws InvalidMessageException {
        return decodeMap(encoded, "");
    }

    /** Decodes only the values whose names start with an ASCII prefix. */
    static Map<String, Object> decodeMap(ByteBuffer encoded, String prefix) throws InvalidMessageException {
        Map<String, Object> values = new LinkedHashMap<>();
        forEach(encoded, reader -> {
            if (hasPrefix(reader, prefix)) {
                values.put(reader.name(), reader.value());
            }
        });
        return values;
    }

    private static boolean hasPrefix(ValueReader reader, String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            if (i == reader.nameLength() || reader.buffer().getByte(reader.nameOffset() + i) != prefix.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** As {@link #decodeMap(ByteBuffer)}, for the body of a stream message. */
    public static List<Object> decodeList(ByteBuffer encoded) throws InvalidMessageException {
        List<Object> values = new ArrayList<>();
        forEach(encoded, reader -> values.add(reader.value()));
        return values;
    }

    /** Moves the position past the values, and throws as decoding them would. */
    static void check(ByteBuffer encoded) throws InvalidMessageException {
        forEach(encoded, reader -> {
            if (reader.kind() == ValueKind.NULL_VAL) {
                // Throws, and names the unknown kind.
                reader.value();
            }
        });
    }

    private static void forEach(ByteBuffer encoded, Consumer<ValueReader> action) throws InvalidMessageException {
        if (!encoded.hasRemaining()) {
            return;
        }
        NioBuffer view = new NioBuffer();
        view.wrap(encoded);
        try {
            ValueReader reader = new ValueReader().wrap(view, encoded.position(), encoded.remaining());
            while (reader.next()) {
                action.accept(reader);
            }
            encoded.position(reader.position());
        } catch (MalformedMessageException e) {
            throw new InvalidMessageException(e.getMessage());
        }
    }
}
