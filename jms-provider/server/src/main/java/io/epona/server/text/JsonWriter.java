package io.epona.server.text;

import io.epona.logging.InertText;
import io.epona.protocol.row.Row;
import io.epona.protocol.text.Utf8;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Writes values as single-line JSON, which is {@linkplain InertText inert} on a terminal. */
public final class JsonWriter {
    private static final int PART_LENGTH = 4096;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .characterEscapes(new TerminalEscapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .disable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
            // Output that has failed halfway must not look complete.
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build();

    private JsonWriter() {}

    /** @param value of a type that {@link #write} accepts */
    public static String of(Object value) {
        return LazilyGeneratedText.join(out -> write(value, out));
    }

    /** Returns a JSON string. */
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
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), new SinkWriter(out))) {
            write(value, json);
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }

    /** Writes {@code "name":value}. */
    public static void writeMember(String name, Object value, TextSink out) throws IOException {
        write(name, out);
        out.write(":");
        write(value, out);
    }

    private static void write(Object value, JsonGenerator json) throws IOException {
        if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            json.writeNumber(number.toString());
        } else if (value instanceof Boolean truth) {
            json.writeBoolean(truth);
        } else if (value instanceof Row row) {
            write(row.toMap(), json);
        } else if (value instanceof Map<?, ?> map) {
            json.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(entry.getValue(), json.writeName(entry.getKey().toString()));
            }
            json.writeEndObject();
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (Object element : list) {
                write(element, json);
            }
            json.writeEndArray();
        } else if (value instanceof LazilyGeneratedText text) {
            json.writeRawValue("\"");
            text.writeTo((part, offset, length) -> writeInString(part, offset, offset + length, json));
            json.writeRaw('"');
        } else if (value == null) {
            json.writeNull();
        } else {
            json.writeString(value.toString());
        }
    }

    /** A generator cannot be given a string in parts, so a second one escapes each part. */
    private static void writeInString(String text, int start, int end, JsonGenerator json) {
        for (int from = start; from < end; from += PART_LENGTH) {
            StringWriter quoted = new StringWriter();
            try (JsonGenerator part = FACTORY.createGenerator(ObjectWriteContext.empty(), quoted)) {
                part.writeString(text.substring(from, Math.min(end, from + PART_LENGTH)));
            }
            json.writeRaw(quoted.getBuffer().substring(1, quoted.getBuffer().length() - 1));
        }
    }

    private static String unicodeEscape(char c) {
        return "\\u" + HexFormat.of().toHexDigits(c);
    }

    /** Escapes all control characters by their numbers. */
    private static final class TerminalEscapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] ascii = standardAsciiEscapesForJSON();

        TerminalEscapes() {
            for (int c = 0; c < ascii.length; c++) {
                ascii[c] = Character.isISOControl(c) ? ESCAPE_STANDARD : c == '/' ? ESCAPE_NONE : ascii[c];
            }
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        @Override
        public SerializableString getEscapeSequence(int c) {
            return InertText.isActive((char) c) ? new SerializedString(unicodeEscape((char) c)) : null;
        }
    }

    /**
     * Escapes unpaired surrogates, which UTF-8 cannot encode. {@link CharacterEscapes} sees one character at a time,
     * and would have to escape every emoji too.
     */
    private static final class SinkWriter extends Writer {
        private static final Pattern UNPAIRED = Pattern.compile("\\p{Cs}");

        private final TextSink out;
        /** A high surrogate that has ended the last write. At least a closing quote follows it. */
        private String held = "";

        SinkWriter(TextSink out) {
            this.out = out;
        }

        @Override
        public void write(char[] characters, int offset, int length) throws IOException {
            String text = held.concat(new String(characters, offset, length));
            int end = text.length()
                    - (!text.isEmpty() && Character.isHighSurrogate(text.charAt(text.length() - 1)) ? 1 : 0);
            held = text.substring(end);
            text = text.substring(0, end);
            out.write(
                    Utf8.isWellFormed(text)
                            ? text
                            : UNPAIRED.matcher(text)
                                    .replaceAll(match ->
                                            "\\" + unicodeEscape(match.group().charAt(0))));
        }

        @Override
        public void flush() {
            // The sink's owner flushes it.
        }

        @Override
        public void close() {
            // The sink stays open for the next value.
        }
    }
}
