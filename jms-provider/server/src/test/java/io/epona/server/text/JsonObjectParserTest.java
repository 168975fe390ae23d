package io.epona.server.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.exc.StreamReadException;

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

    @Test
    void shouldReadEscapesThatSpanTwoReads() throws IOException {
        for (int padding = 8_160; padding < 8_200; padding++) {
            String json = " ".repeat(padding) + "{\"\\\\\\ud83d\\\\ud83d\":\"\\\\\"}";

            assertEquals(
                    Map.of("\\" + "\uD83D" + "\\ud83d", "\\"), new JsonObjectParser().parse(new StringReader(json)));
        }
    }

    @Test
    void shouldKeepNumbersExact() throws IOException {
        assertEquals(
                Map.of("a", 1L, "b", "-0.0", "c", List.of("7.038531E-26", Long.MIN_VALUE, "1.10")),
                new JsonObjectParser().parse("{\"a\":1,\"b\":-0.0,\"c\":[7.038531E-26,-9223372036854775808,1.10]}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "{}{}",
                "{\"a\":",
                "{\"a\":1,\"a\":1}",
                "{\"a\":{\"b\":null,\"b\":null}}",
                "{\"a\":9223372036854775808}",
                "{\"a\":[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]}",
                "{} // comment"
            })
    void shouldRejectInvalidTextWithALocation(String json) {
        StreamReadException e = assertThrows(StreamReadException.class, () -> new JsonObjectParser().parse(json));

        assertEquals(1, e.getLocation().getLineNr());
    }

    @Test
    void shouldReportAFailedReadAsItIs() throws IOException {
        Reader closed = Reader.nullReader();
        closed.close();

        assertThrows(IOException.class, () -> new JsonObjectParser().parse(closed));
    }
}
