package io.epona.server.journal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.epona.server.text.CliMessageBodySource;
import io.epona.server.text.JsonWriter;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the JSON lines of an export file. Confined to one thread. */
final class ExportFileReader implements Closeable {
    /** Large enough for a 16 MiB message in which every character is escaped. */
    private static final int MAX_TEXT_LENGTH = 128 * 1024 * 1024;

    private static final int MAX_DEPTH = 16;

    private final CliMessageBodySource lines;
    private final JsonFactory json = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(MAX_TEXT_LENGTH)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .build();
    private long lineNumber;

    ExportFileReader(CliMessageBodySource lines) {
        this.lines = lines;
    }

    /** Returns the number of the last line read, starting at 1. */
    long lineNumber() {
        return lineNumber;
    }

    /**
     * Reads the header.
     *
     * @throws MalformedImportLineException if the first line is not the header of a supported export version
     */
    void readHeader() throws IOException, MalformedImportLineException {
        Map<String, Object> header = next();
        if (header == null || !"messages".equals(header.get("epona")) || !(header.get("version") instanceof Long)) {
            throw new MalformedImportLineException(
                    "input is not an export, expected the header " + JsonWriter.of(JournalExport.HEADER));
        }
        long version = (Long) header.get("version");
        if (version != JournalExport.VERSION) {
            throw new MalformedImportLineException(
                    "unsupported export version: version=" + version + " known=" + JournalExport.VERSION);
        }
    }

    /**
     * Reads the next non-blank line.
     *
     * @return a map of strings, longs, booleans, lists and maps, with decimal numbers as strings; null at the end of
     *     the input
     * @throws MalformedImportLineException if the line is not a JSON object
     */
    Map<String, Object> next() throws IOException, MalformedImportLineException {
        String line = nextLine();
        while (line != null && line.isBlank()) {
            line = nextLine();
        }
        return line == null ? null : parse(line);
    }

    /** Skips a line without parsing it, and returns false at the end of the input. */
    boolean skip() throws IOException {
        return nextLine() != null;
    }

    private String nextLine() throws IOException {
        lineNumber++;
        return lines.next();
    }

    private Map<String, Object> parse(String line) throws IOException, MalformedImportLineException {
        try (JsonParser parser = json.createParser(line)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new MalformedImportLineException("line is not a JSON object");
            }
            Map<String, Object> object = object(parser);
            if (parser.nextToken() != null) {
                throw new MalformedImportLineException("unexpected text after the JSON object: column="
                        + parser.currentTokenLocation().getColumnNr());
            }
            return object;
        } catch (JsonProcessingException e) {
            throw new MalformedImportLineException(
                    "line is not JSON: column=" + e.getLocation().getColumnNr() + " cause=" + e.getOriginalMessage());
        }
    }

    private static Map<String, Object> object(JsonParser parser) throws IOException {
        Map<String, Object> object = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            object.put(name, value(parser));
        }
        return object;
    }

    private static List<Object> array(JsonParser parser) throws IOException {
        List<Object> array = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(value(parser));
        }
        return array;
    }

    private static Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            // Keep decimals as text, to preserve every digit and the sign of zero.
            default -> parser.getText();
        };
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
