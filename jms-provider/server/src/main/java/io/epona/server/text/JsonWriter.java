package io.epona.server.text;

import io.epona.logging.InertText;
import io.epona.protocol.row.Row;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Writes values as single-line JSON. */
public final class JsonWriter {
    private static final int FIRST_PRINTABLE_AFTER_ASCII = 0xa0;
    private static final List<String> ESCAPES = IntStream.range(0, FIRST_PRINTABLE_AFTER_ASCII)
            .mapToObj(JsonWriter::unicodeEscape)
            .toList();

    private JsonWriter() {}

    /** @param value of a type that {@link #write} accepts */
    public static String of(Object value) {
        return LazilyGeneratedText.join(out -> write(value, out));
    }

    /** Returns a JSON string. It is also {@linkplain InertText inert} on a terminal. */
    public static String quoted(String text) {
        return of(text);
    }

    /**
     * Writes a value without building its JSON in memory. NaN and infinities, which JSON lacks, become strings.
     *
     * @param value a {@link Row}, a map with names as keys, a list, a number, a boolean, a string, a {@link
     *     LazilyGeneratedText} or null
     */
    public static void write(Object value, TextSink out) throws IOException {
        if (value instanceof Row row) {
            write(row.toMap(), out);
        } else if (value instanceof Map<?, ?> map) {
            out.write("{");
            String separator = "";
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.write(separator);
                writeMember(entry.getKey().toString(), entry.getValue(), out);
                separator = ",";
            }
            out.write("}");
        } else if (value instanceof List<?> list) {
            out.write("[");
            String separator = "";
            for (Object element : list) {
                out.write(separator);
                write(element, out);
                separator = ",";
            }
            out.write("]");
        } else if (isLiteral(value)) {
            out.write(String.valueOf(value));
        } else {
            LazilyGeneratedText text =
                    value instanceof LazilyGeneratedText streamed ? streamed : LazilyGeneratedText.of(value.toString());
            out.write("\"");
            text.writeTo((part, offset, length) -> escape(part, offset, offset + length, out));
            out.write("\"");
        }
    }

    /** Writes {@code "name":value}. */
    public static void writeMember(String name, Object value, TextSink out) throws IOException {
        write(name, out);
        out.write(":");
        write(value, out);
    }

    private static boolean isLiteral(Object value) {
        return value == null
                || value instanceof Boolean
                || value instanceof Number number && Double.isFinite(number.doubleValue());
    }

    private static void escape(String text, int start, int end, TextSink out) throws IOException {
        int plainStart = start;
        for (int i = start; i < end; i++) {
            char c = text.charAt(i);
            String escape;
            if (c == '"' || c == '\\') {
                escape = c == '"' ? "\\\"" : "\\\\";
            } else if (c < ' ' || c > '~' && c < FIRST_PRINTABLE_AFTER_ASCII) {
                escape = ESCAPES.get(c);
            } else if (InertText.isActive(c)) {
                escape = unicodeEscape(c);
            } else if (!Character.isSurrogate(c)) {
                continue;
            } else if (i + 1 < end && Character.isSurrogatePair(c, text.charAt(i + 1))) {
                i++;
                continue;
            } else {
                // UTF-8 cannot encode an unpaired surrogate.
                escape = unicodeEscape(c);
            }
            if (i > plainStart) {
                out.write(text, plainStart, i - plainStart);
            }
            out.write(escape);
            plainStart = i + 1;
        }
        out.write(text, plainStart, end - plainStart);
    }

    private static String unicodeEscape(int c) {
        return "\\u" + HexFormat.of().toHexDigits((char) c);
    }
}
