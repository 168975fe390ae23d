package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** Projects AMQP values onto the types of JMS. The envelope keeps the originals. */
final class JmsValues {
    /** A longer binary property is of no use to a selector, and would triple in size. */
    private static final int MAX_BINARY_PROPERTY_LENGTH = 1024;

    private static final byte[] NO_NAME = {};

    private JmsValues() {}

    /** Adds the application properties that JMS can represent. */
    static void addProperties(ByteBuffer map, Map<String, Object> properties) throws InvalidMessageException {
        AmqpReader in = new AmqpReader(map);
        int count = in.enter() / 2;
        if (count > Protocol.MAX_GROUP_COUNT) {
            throw new InvalidMessageException("message has too many application properties: count=" + count + " limit="
                    + Protocol.MAX_GROUP_COUNT);
        }
        for (int i = 0; i < count; i++) {
            Object key = in.scalar();
            Object value = toProperty(in.scalar());
            if (key instanceof String name && isName(name) && value != AmqpReader.UNSUPPORTED) {
                properties.put(name, value);
            }
        }
    }

    /** The values of a map message, or null if the map is not that simple. A repeated name has its last value. */
    static List<TypedValue> toMap(ByteBuffer map) {
        AmqpReader in = new AmqpReader(map);
        int count = in.enter() / 2;
        if (count > Protocol.MAX_GROUP_COUNT) {
            return null;
        }
        Map<String, TypedValue> values = LinkedHashMap.newLinkedHashMap(count);
        for (int i = 0; i < count; i++) {
            byte[] name = nextName(in);
            TypedValue value = name.length == 0 || name.length > Protocol.MAX_TEXT_LENGTH ? null : nextValue(name, in);
            if (value == null) {
                return null;
            }
            values.put(new String(name, StandardCharsets.ISO_8859_1), value);
        }
        return new ArrayList<>(values.values());
    }

    /** Empty unless the key is text. A char that a Character cannot hold counts as that. */
    private static byte[] nextName(AmqpReader in) {
        if (FormatCode.isText(in.peek())) {
            return in.utf8();
        }
        return in.scalar() instanceof String name ? Utf8.encode(name) : NO_NAME;
    }

    /** Adds a list to the body of a stream message, and returns false if it is not that simple. */
    static boolean addElements(ByteBuffer list, List<TypedValue> values) {
        AmqpReader in = new AmqpReader(list);
        int count = in.enter();
        if (count > Protocol.MAX_GROUP_COUNT - values.size()) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            TypedValue value = nextValue(NO_NAME, in);
            if (value == null) {
                return false;
            }
            values.add(value);
        }
        return true;
    }

    /** Reads a value of a body; null if JMS cannot represent it. */
    private static TypedValue nextValue(byte[] name, AmqpReader in) {
        if (FormatCode.isText(in.peek())) {
            return new TypedValue(name, ValueKind.TEXT, 0, in.utf8());
        }
        Object value = toBodyValue(in.scalar());
        return value == AmqpReader.UNSUPPORTED ? null : TypedValue.of(name, value);
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && Utf8.truncate(name, Protocol.MAX_TEXT_LENGTH).length() == name.length();
    }

    private static Object toProperty(Object scalar) {
        if (scalar instanceof byte[] bytes) {
            return bytes.length > MAX_BINARY_PROPERTY_LENGTH
                    ? AmqpReader.UNSUPPORTED
                    : HexFormat.of().withUpperCase().formatHex(bytes);
        }
        return scalar instanceof Character ? scalar.toString() : toBodyValue(scalar);
    }

    private static Object toBodyValue(Object scalar) {
        if (scalar instanceof UnsignedLong number) {
            long bits = number.longValue();
            return bits >= 0 ? (Object) bits : Long.toUnsignedString(bits);
        }
        return scalar instanceof UUID ? scalar.toString() : scalar;
    }
}
