package io.epona.gateway.message;

import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import io.epona.protocol.wire.ValuesEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The codec of {@code Values} (template 101): the properties of a message, and the body of a map or stream message. A
 * value is null, a Boolean, Byte, Short, Character, Integer, Long, Float, Double, String or byte array.
 */
public final class Values {
    private static final int ENTRY_BLOCK_LENGTH = ValuesEncoder.EntriesEncoder.sbeBlockLength();
    private static final int GROUP_HEADER_LENGTH = ValuesEncoder.EntriesEncoder.sbeHeaderSize();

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
        decode(encoded, (name, value) -> values.add(value));
        return values;
    }

    private static byte[] encode(Collection<String> names, Collection<?> values) throws InvalidMessageException {
        int count = values.size();
        if (count > Protocol.MAX_GROUP_COUNT) {
            throw new InvalidMessageException(
                    "message has too many values: count=" + count + " limit=" + Protocol.MAX_GROUP_COUNT);
        }
        byte[][] fields = new byte[2 * count][];
        long length = Protocol.HEADER_LENGTH + GROUP_HEADER_LENGTH;
        int field = 0;
        Iterator<String> name = names.iterator();
        for (Object value : values) {
            fields[field] = Fields.shortText("name", name.next());
            fields[field + 1] = contentOf(value);
            length += ENTRY_BLOCK_LENGTH + Short.BYTES + Integer.BYTES;
            length += fields[field++].length + fields[field++].length;
        }
        ByteBuffer out = Fields.allocate(length);
        Fields.putHeader(out, ValuesEncoder.BLOCK_LENGTH, ValuesEncoder.TEMPLATE_ID);
        out.putShort((short) ENTRY_BLOCK_LENGTH).putShort((short) count);
        field = 0;
        for (Object value : values) {
            ValueKind kind = kindOf(value);
            out.put((byte) kind.value()).putLong(bitsOf(kind, value));
            out.putShort((short) fields[field].length).put(fields[field++]);
            out.putInt(fields[field].length).put(fields[field++]);
        }
        return out.array();
    }

    private static byte[] contentOf(Object value) {
        if (value instanceof String text) {
            return Utf8.encode(text);
        }
        return value instanceof byte[] bytes ? bytes : Fields.EMPTY;
    }

    private static ValueKind kindOf(Object value) throws InvalidMessageException {
        if (value == null) {
            return ValueKind.NOTHING;
        } else if (value instanceof String) {
            return ValueKind.TEXT;
        } else if (value instanceof Integer) {
            return ValueKind.INT;
        } else if (value instanceof Long) {
            return ValueKind.LONG;
        } else if (value instanceof Boolean) {
            return ValueKind.BOOLEAN;
        } else if (value instanceof Double) {
            return ValueKind.DOUBLE;
        } else if (value instanceof Float) {
            return ValueKind.FLOAT;
        } else if (value instanceof Short) {
            return ValueKind.SHORT;
        } else if (value instanceof Byte) {
            return ValueKind.BYTE;
        } else if (value instanceof Character) {
            return ValueKind.CHAR;
        } else if (value instanceof byte[]) {
            return ValueKind.BYTES;
        }
        throw new InvalidMessageException(
                "class of a value is not supported: class=" + value.getClass().getName());
    }

    private static long bitsOf(ValueKind kind, Object value) {
        return switch (kind) {
            case BOOLEAN -> ((Boolean) value) ? 1 : 0;
            case BYTE, SHORT, INT, LONG -> ((Number) value).longValue();
            case CHAR -> (Character) value;
            case FLOAT -> Integer.toUnsignedLong(Float.floatToRawIntBits((Float) value));
            case DOUBLE -> Double.doubleToRawLongBits((Double) value);
            default -> 0;
        };
    }

    private static void decode(ByteBuffer encoded, BiConsumer<String, Object> target) throws InvalidMessageException {
        if (!encoded.hasRemaining()) {
            return;
        }
        ByteBuffer in = encoded.slice().order(ByteOrder.LITTLE_ENDIAN);
        Fields.take(in, Fields.getHeader(in, ValuesDecoder.BLOCK_LENGTH, ValuesDecoder.TEMPLATE_ID));
        ByteBuffer group = Fields.take(in, GROUP_HEADER_LENGTH);
        int blockLength = group.getChar();
        if (blockLength < ENTRY_BLOCK_LENGTH) {
            throw new InvalidMessageException("block of a value is too short: length=" + blockLength);
        }
        for (int count = group.getChar(); count > 0; count--) {
            ByteBuffer block = Fields.take(in, blockLength);
            String name = Fields.text(Fields.getShortData(in));
            target.accept(name, valueOf(block.get(), block.getLong(), Fields.getData(in)));
        }
        encoded.position(encoded.position() + in.position());
    }

    private static Object valueOf(byte kind, long bits, ByteBuffer content) throws InvalidMessageException {
        if (kind < 0 || kind > ValueKind.BYTES.value()) {
            throw new InvalidMessageException("unknown value kind: kind=" + Byte.toUnsignedInt(kind));
        }
        return switch (ValueKind.get(kind)) {
            case BOOLEAN -> bits != 0;
            case BYTE -> (byte) bits;
            case SHORT -> (short) bits;
            case CHAR -> (char) bits;
            case INT -> (int) bits;
            case LONG -> bits;
            case FLOAT -> Float.intBitsToFloat((int) bits);
            case DOUBLE -> Double.longBitsToDouble(bits);
            case TEXT -> Fields.text(content);
            case BYTES -> Fields.copy(content);
            default -> null;
        };
    }
}
