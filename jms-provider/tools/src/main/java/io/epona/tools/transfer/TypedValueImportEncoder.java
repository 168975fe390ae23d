package io.epona.tools.transfer;

import io.epona.protocol.Protocol;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Encodes typed values such as {@code {"int": 5}} as properties or as a map or stream body. */
final class TypedValueImportEncoder {
    private TypedValueImportEncoder() {}

    static byte[] named(String field, Map<?, ?> values) throws InvalidImportException {
        List<TypedValue> parsed = new ArrayList<>();
        for (Map.Entry<?, ?> value : values.entrySet()) {
            parsed.add(parse(field + "." + value.getKey(), value.getKey().toString(), value.getValue()));
        }
        return encode(field, parsed);
    }

    static byte[] unnamed(String field, List<?> values) throws InvalidImportException {
        List<TypedValue> parsed = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            parsed.add(parse(field + "[" + i + "]", "", values.get(i)));
        }
        return encode(field, parsed);
    }

    private static TypedValue parse(String field, String name, Object value) throws InvalidImportException {
        if (!(value instanceof Map<?, ?> map) || map.size() != 1) {
            throw new InvalidImportException("value must be an object that maps its type to the value: field=" + field);
        }
        Map.Entry<?, ?> typed = map.entrySet().iterator().next();
        try {
            return convert(field, name, typed.getKey().toString(), typed.getValue());
        } catch (ClassCastException | NullPointerException | ArithmeticException | NumberFormatException _) {
            throw new InvalidImportException(
                    "value does not match its type: field=" + field + " type=" + typed.getKey());
        }
    }

    private static TypedValue convert(String field, String name, String type, Object value)
            throws InvalidImportException {
        byte[] encodedName = MessageImportEncoder.shortText(field, name);
        return switch (type) {
            case "null" -> new TypedValue(encodedName, ValueKind.NOTHING, 0);
            case "boolean" -> new TypedValue(encodedName, ValueKind.BOOLEAN, (Boolean) value ? 1 : 0);
            case "byte" -> new TypedValue(encodedName, ValueKind.BYTE, range((Long) value, Byte.MIN_VALUE));
            case "short" -> new TypedValue(encodedName, ValueKind.SHORT, range((Long) value, Short.MIN_VALUE));
            case "int" -> new TypedValue(encodedName, ValueKind.INT, Math.toIntExact((Long) value));
            case "long" -> new TypedValue(encodedName, ValueKind.LONG, (Long) value);
            case "char" -> new TypedValue(encodedName, ValueKind.CHAR, character((String) value));
            case "float" -> {
                int bits = Float.floatToRawIntBits(Float.parseFloat(value.toString()));
                yield new TypedValue(encodedName, ValueKind.FLOAT, Integer.toUnsignedLong(bits));
            }
            case "double" -> {
                long bits = Double.doubleToRawLongBits(Double.parseDouble(value.toString()));
                yield new TypedValue(encodedName, ValueKind.DOUBLE, bits);
            }
            case "string" -> new TypedValue(encodedName, ValueKind.TEXT, 0, Utf8.encode((String) value));
            case "bytes" ->
                new TypedValue(encodedName, ValueKind.BYTES, 0, ImportedFields.decode(field, (String) value));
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

    private static byte[] encode(String field, List<TypedValue> values) throws InvalidImportException {
        if (values.size() > Protocol.MAX_GROUP_COUNT) {
            throw new InvalidImportException("field has too many values: field=" + field + " count=" + values.size()
                    + " limit=" + Protocol.MAX_GROUP_COUNT);
        }
        return TypedValue.encodeAll(values);
    }
}
