package io.epona.server.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A JMS string may have any {@code char}, such as half of an emoji, and its export must still be imported. */
class JsonObjectParserTest {
    @ParameterizedTest
    @ValueSource(strings = {"\uD83D", "\uDC4D", "\uDC4D\uD83D", "a\uD83Db", "\uD83D\uDC4D"})
    void shouldReadAnySurrogatesInKeysAndValues(String text) throws IOException {
        String escaped = text.chars().mapToObj("\\u%04X"::formatted).collect(Collectors.joining());
        String json = "{\"" + escaped + "\":\"" + escaped + "\"}";

        assertEquals(Map.of(text, text), new JsonObjectParser().parse(json));
        assertEquals(Map.of(text, text), new JsonObjectParser().parse(new StringReader(json)));
    }
}
