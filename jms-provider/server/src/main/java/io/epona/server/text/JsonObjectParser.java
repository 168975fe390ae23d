package io.epona.server.text;

import io.epona.protocol.Protocol;
import java.io.IOException;
import java.io.Reader;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.jr.ob.JSON;

/** Parses a JSON object into maps and lists. Duplicate keys are errors. Thread-safe. */
public final class JsonObjectParser {
    /** In characters after unescaping. Large enough for the longest message in Base64. */
    private static final int MAX_TEXT_LENGTH = Protocol.HIGHEST_MESSAGE_LIMIT / 2 * 3;

    private static final int MAX_DEPTH = 16;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            // Its table of names rejects many with the same hash, and the keys of a map message are arbitrary.
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(MAX_TEXT_LENGTH)
                    .maxNameLength(Protocol.MAX_TEXT_LENGTH)
                    .maxDocumentLength(-1)
                    .maxTokenCount(-1)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .build();

    private final JSON json =
            JSON.builder(FACTORY).disable(JSON.Feature.USE_DEFERRED_MAPS).build();

    /**
     * Parses a text that is exactly one object.
     *
     * @return a map of strings, longs, booleans, nulls, lists and maps, with decimal numbers as strings
     * @throws StreamReadException otherwise; it always has a location
     */
    public Map<String, Object> parse(String text) throws IOException {
        return parse(FACTORY.createParser(ObjectReadContext.empty(), SurrogateUnescaper.unescape(text)));
    }

    /** Like {@link #parse(String)}, for a file that people edit, which may have the comments of a shell or of Java. */
    public Map<String, Object> parseWithComments(String text) throws IOException {
        JsonFactory lenient = FACTORY.rebuild()
                .enable(JsonReadFeature.ALLOW_YAML_COMMENTS, JsonReadFeature.ALLOW_JAVA_COMMENTS)
                .build();
        return parse(lenient.createParser(ObjectReadContext.empty(), SurrogateUnescaper.unescape(text)));
    }

    /** Like {@link #parse(String)}, for a text that is too long to be held as a whole. */
    public Map<String, Object> parse(Reader text) throws IOException {
        return parse(FACTORY.createParser(ObjectReadContext.empty(), new SurrogateUnescaper(text)));
    }

    private Map<String, Object> parse(JsonParser parser) throws IOException {
        try {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new StreamReadException(parser, "expected a JSON object");
            }
            Map<String, Object> object = json.mapFrom(new ExactNumbers(parser));
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "unexpected text after the JSON object");
            }
            return object;
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (UnexpectedEndOfInputException e) {
            throw new StreamReadException(parser, "the text ends inside the JSON object", e);
        } catch (JacksonException e) {
            // A violated constraint has no location.
            throw new StreamReadException(
                    parser,
                    e.getOriginalMessage(),
                    e.getLocation() == null ? parser.currentLocation() : e.getLocation(),
                    e);
        } finally {
            parser.close();
        }
    }

    /** Presents whole numbers as longs, and decimals as text, which preserves every digit and the sign of zero. */
    private static final class ExactNumbers extends JsonParserDelegate {
        ExactNumbers(JsonParser parser) {
            super(parser);
        }

        @Override
        public JsonToken nextToken() {
            JsonToken token = super.nextToken();
            return token == JsonToken.VALUE_NUMBER_FLOAT ? JsonToken.VALUE_STRING : token;
        }

        @Override
        public int currentTokenId() {
            return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? JsonToken.VALUE_STRING.id() : super.currentTokenId();
        }

        @Override
        public NumberType getNumberType() {
            return NumberType.LONG;
        }
    }
}
