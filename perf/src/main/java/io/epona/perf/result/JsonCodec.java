package io.epona.perf.result;

import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.jr.ob.JSON;

/** Converts between JSON and maps, lists, strings, numbers, booleans and null. */
public final class JsonCodec {
    private static final JSON CODEC = JSON.builder()
            .enable(JSON.Feature.PRETTY_PRINT_OUTPUT, JSON.Feature.WRITE_NULL_PROPERTIES)
            .disable(JSON.Feature.HANDLE_JAVA_BEANS, JSON.Feature.USE_DEFERRED_MAPS)
            .build();

    private JsonCodec() {}

    /** The value as JSON, indented. */
    public static String write(Object value) {
        return CODEC.asString(value) + "\n";
    }

    /**
     * Parses a JSON object. Its numbers are longs or doubles, whatever their size.
     *
     * @param source the text's origin, for error messages
     * @throws IllegalArgumentException if the text is not a JSON object
     */
    public static Map<String, Object> readObject(String source, String json) {
        Map<String, Object> object;
        try (JsonParser parser = CODEC.createParser(json)) {
            object = CODEC.mapFrom(new JsonParserDelegate(parser) {
                @Override
                public NumberType getNumberType() {
                    return hasToken(JsonToken.VALUE_NUMBER_INT) ? NumberType.LONG : NumberType.DOUBLE;
                }
            });
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "not a JSON object: source=" + source + " problem=" + e.getOriginalMessage(), e);
        }
        if (object == null) {
            throw new IllegalArgumentException("not a JSON object: source=" + source);
        }
        return object;
    }

    /** Reads a file that holds an object. */
    public static Map<String, Object> readFile(Path file) throws IOException {
        return readObject(file.toString(), String.join("\n", TextLineReader.all(file)));
    }
}
