package io.epona.tools.inspect;

import io.epona.protocol.Protocol;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decodes properties and map and stream bodies into typed values such as {@code {"int": 5}}. The input is untrusted.
 */
final class TypedValueExportDecoder {
    private TypedValueExportDecoder() {}

    private record Entry(String name, Map<String, Object> value) {}

    /** The values by name, in order; null if the encoding is malformed. */
    static Map<String, Object> named(byte[] encoded) {
        List<Entry> entries = entries(encoded);
        if (entries == null) {
            return null;
        }
        Map<String, Object> values = new LinkedHashMap<>();
        for (Entry entry : entries) {
            if (values.put(entry.name(), entry.value()) != null) {
                return null;
            }
        }
        return values;
    }

    /** The values in order; null if the encoding is malformed. */
    static List<Object> unnamed(byte[] encoded) {
        List<Entry> entries = entries(encoded);
        return entries == null
                ? null
                : entries.stream().<Object>map(Entry::value).toList();
    }

    private static List<Entry> entries(byte[] encoded) {
        List<TypedValue> values = TypedValue.decodeAll(encoded);
        if (values == null || values.size() > Protocol.MAX_GROUP_COUNT) {
            return null;
        }
        try {
            return values.stream()
                    .map(each -> new Entry(requireText(each.name()), value(each.kind(), each.bits(), each.content())))
                    .toList();
        } catch (IllegalArgumentException _) {
            // Malformed values from a faulty client are kept unchanged.
            return null;
        }
    }

    private static String requireText(byte[] bytes) {
        String text = Utf8.decodeExactly(bytes);
        if (text == null) {
            throw new IllegalArgumentException("text is not UTF-8: length=" + bytes.length);
        }
        return text;
    }

    private static Map<String, Object> value(ValueKind kind, long bits, byte[] content) {
        return switch (kind) {
            case NOTHING -> Collections.singletonMap("null", null);
            case BOOLEAN -> Map.of("boolean", bits != 0);
            case BYTE -> Map.of("byte", (byte) bits);
            case SHORT -> Map.of("short", (short) bits);
            case CHAR -> Map.of("char", String.valueOf((char) bits));
            case INT -> Map.of("int", (int) bits);
            case LONG -> Map.of("long", bits);
            case FLOAT -> Map.of("float", fraction(Float.intBitsToFloat((int) bits)));
            case DOUBLE -> Map.of("double", fraction(Double.longBitsToDouble(bits)));
            case TEXT -> Map.of("string", requireText(content));
            case BYTES -> Map.of("bytes", Base64.getEncoder().encodeToString(content));
            case NULL_VAL -> throw new IllegalArgumentException("kind of a value is unknown: bits=" + bits);
        };
    }

    /** JSON has no numbers for infinity and NaN. */
    private static Object fraction(Number value) {
        return Double.isFinite(value.doubleValue()) ? value : value.toString();
    }
}
