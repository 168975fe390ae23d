package io.epona.server.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonWriterTest {
    @Test
    void shouldEscapeControlsAndUnpairedSurrogatesWhereverABufferEnds() {
        // The odd length moves each character across the ends of the buffers.
        String text = "a/\"\\\n\u001b\u007f\u009b\u202e\u00e9\uDC00\uD83D\uDC0E\uD83D\uD83D".repeat(5_000);
        String json = "\""
                + "a/\\\"\\\\\\u000a\\u001b\\u007f\\u009b\\u202e\u00e9\\udc00\uD83D\uDC0E\\ud83d\\ud83d".repeat(5_000)
                + "\"";

        assertEquals("{" + json + ":" + json + "}", JsonWriter.of(Map.of(text, text)));
        assertEquals("[1," + json + ",2]", JsonWriter.of(List.of(1, LazilyGeneratedText.of(text), 2)));
    }

    @Test
    void shouldWriteNumbersExactly() {
        assertEquals(
                "[-0.0,0.1,1.4E-45,\"NaN\",\"-Infinity\",9223372036854775807,true,null]",
                JsonWriter.of(Arrays.asList(
                        -0.0, 0.1f, Float.MIN_VALUE, Double.NaN, Float.NEGATIVE_INFINITY, Long.MAX_VALUE, true, null)));
    }

    @Test
    void shouldThrowTheFailureOfTheSink() {
        IOException failure = new IOException("Broken pipe");
        TextSink broken = (_, _, _) -> {
            throw failure;
        };

        assertSame(failure, assertThrows(IOException.class, () -> JsonWriter.write("x".repeat(10_000), broken)));
    }
}
