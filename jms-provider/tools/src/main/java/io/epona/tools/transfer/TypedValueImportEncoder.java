package io.epona.tools.transfer;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Encodes typed values such as {@code {"int": 5}} as properties or as a map or stream body. */
final class TypedValueImportEncoder {
    private static final byte[] NOTHING = {};

    private final List<Entry> entries = new ArrayList<>();
    private int length = MessageHeaderEncoder.ENCODED_LENGTH
            + ValuesEncoder.BLOCK_LENGTH
            + ValuesEncoder.EntriesEncoder.sbeHeaderSize();

    private record Entry(byte[] name, ValueKind kind, long bits, byte[] content) {}

    static byte[] named(String field, Map<?, ?> values) throws InvalidImportException {
        TypedValueImportEncoder writer = new TypedValueImportEncoder();
        for (Map.Entry<?, ?> value : values.entrySet()) {
            writer.add(field + "." + value.getKey(), value.getKey().toString(), value.getValue());
        }
        return writer.encode(field);
    }

    static byte[] unnamed(String field, List<?> values) throws InvalidImportException {
        TypedValueImportEncoder writer = new TypedValueImportEncoder();
        for (int i = 0; i < values.size(); i++) {
            writer.add(field + "[" + i + "]", "", values.get(i));
        }
        return writer.encode(field);
    }

    private void add(String field, String name, Object value) throws InvalidImportException {
        if (!(value instanceof Map<?, ?> map) || map.size() != 1) {
            throw new InvalidImportException("value must be an object that maps its type to the value: field=" + field);
        }
        Map.Entry<?, ?> typed = map.entrySet().iterator().next();
        try {
            Entry entry = entry(field, name, typed.getKey().toString(), typed.getValue());
            entries.add(entry);
            length += ValuesEncoder.EntriesEncoder.sbeBlockLength()
                    + ValuesEncoder.EntriesEncoder.nameHeaderLength()
                    + entry.name().length
                    + ValuesEncoder.EntriesEncoder.contentHeaderLength()
                    + entry.content().length;
        } catch (ClassCastException | NullPointerException | ArithmeticException | NumberFormatException e) {
            throw new InvalidImportException(
                    "value does not match its type: field=" + field + " type=" + typed.getKey());
        }
    }

    private static Entry entry(String field, String name, String type, Object value) throws InvalidImportException {
        byte[] encodedName = MessageImportEncoder.shortText(field, name);
        return switch (type) {
            case "null" -> new Entry(encodedName, ValueKind.NOTHING, 0, NOTHING);
            case "boolean" -> new Entry(encodedName, ValueKind.BOOLEAN, (Boolean) value ? 1 : 0, NOTHING);
            case "byte" -> new Entry(encodedName, ValueKind.BYTE, range((Long) value, Byte.MIN_VALUE), NOTHING);
            case "short" -> new Entry(encodedName, ValueKind.SHORT, range((Long) value, Short.MIN_VALUE), NOTHING);
            case "int" -> new Entry(encodedName, ValueKind.INT, Math.toIntExact((Long) value), NOTHING);
            case "long" -> new Entry(encodedName, ValueKind.LONG, (Long) value, NOTHING);
            case "char" -> new Entry(encodedName, ValueKind.CHAR, character((String) value), NOTHING);
            case "float" -> {
                int bits = Float.floatToRawIntBits(Float.parseFloat(value.toString()));
                yield new Entry(encodedName, ValueKind.FLOAT, Integer.toUnsignedLong(bits), NOTHING);
            }
            case "double" -> {
                long bits = Double.doubleToRawLongBits(Double.parseDouble(value.toString()));
                yield new Entry(encodedName, ValueKind.DOUBLE, bits, NOTHING);
            }
            case "string" -> new Entry(encodedName, ValueKind.TEXT, 0, Utf8.encode((String) value));
            case "bytes" -> new Entry(encodedName, ValueKind.BYTES, 0, ImportedFields.decode(field, (String) value));
            default -> throw new InvalidImportException("value type is unknown: field=" + field + " type=" + type);
        };
    }

    private static long range(long value, long minimum) {
        if (value < minimum || value > -minimum - 1) {
            throw new ArithmeticException("out of range: value=" + value);
        }
        return value;
    }

    private static long character(String text) {
        if (text.length() != 1) {
            throw new ArithmeticException("not one character: length=" + text.length());
        }
        return text.charAt(0);
    }

    private byte[] encode(String field) throws InvalidImportException {
        if (entries.size() > Protocol.MAX_GROUP_COUNT) {
            throw new InvalidImportException("field has too many values: field=" + field + " count=" + entries.size()
                    + " limit=" + Protocol.MAX_GROUP_COUNT);
        }
        byte[] bytes = new byte[length];
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        ValuesEncoder.EntriesEncoder encoder = new ValuesEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .entriesCount(entries.size());
        for (Entry entry : entries) {
            encoder.next()
                    .kind(entry.kind())
                    .bits(entry.bits())
                    .putName(entry.name(), 0, entry.name().length)
                    .putContent(entry.content(), 0, entry.content().length);
        }
        return bytes;
    }
}
