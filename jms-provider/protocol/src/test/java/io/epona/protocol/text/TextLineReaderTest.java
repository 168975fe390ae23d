package io.epona.protocol.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UTFDataFormatException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextLineReaderTest {
    private static final String TEXT = "first\r\nzweite f\u00fcr \u20ac 5\n\nmac\rlast \uD83D\uDC0E \uFFFD";
    private static final List<String> LINES =
            List.of("first", "zweite f\u00fcr \u20ac 5", "", "mac", "last \uD83D\uDC0E \uFFFD");

    private static List<String> read(InputStream input) throws IOException {
        try (TextLineReader lines = new TextLineReader(input, "file=x")) {
            List<String> all = new ArrayList<>();
            for (String line = lines.next(); line != null; line = lines.next()) {
                all.add(line);
            }
            return all;
        }
    }

    private static List<String> read(String text, Charset charset) throws IOException {
        return read(new ByteArrayInputStream(text.getBytes(charset)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadTheEncodingThatAByteOrderMarkNames(String charset) throws IOException {
        assertEquals(LINES, read("\uFEFF" + TEXT, Charset.forName(charset)));
        assertEquals(LINES, read("\uFEFF" + TEXT + "\r\n", Charset.forName(charset)));
        assertEquals(List.of(), read("\uFEFF", Charset.forName(charset)));
        String longLine = "x\u00e4\u20ac".repeat(10_000);
        assertEquals(
                List.of(longLine, longLine), read("\uFEFF" + longLine + "\n" + longLine, Charset.forName(charset)));
    }

    @Test
    void shouldReadUtf8WithoutAMark() throws IOException {
        assertEquals(LINES, read(TEXT, StandardCharsets.UTF_8));
        assertEquals(List.of(), read("", StandardCharsets.UTF_8));
        assertEquals(List.of("a"), read("a", StandardCharsets.UTF_8));
        assertEquals(List.of("ab\u20ac"), read("ab\u20ac", StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32BE", "X-UTF-32LE-BOM"})
    void shouldRejectAWideEncodingThatNoKnownMarkNames(String charset) {
        UTFDataFormatException e =
                assertThrows(UTFDataFormatException.class, () -> read("secret\r\n", Charset.forName(charset)));

        assertEquals(
                "text has a NUL character, as UTF-16 without a byte order mark does, save it as UTF-8: file=x line=1",
                e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\r\n"})
    void shouldFindATerminatorAtEveryPlaceInItsBuffer(String terminator) throws IOException {
        for (int length = 8180; length < 8200; length++) {
            String first = "x".repeat(length);

            assertEquals(
                    List.of(first, "", "a", "b", "c"),
                    read(first + terminator + terminator + "a\rb\nc" + terminator, StandardCharsets.UTF_8));
        }
    }

    @Test
    void shouldReturnALongLineInShortParts() throws IOException {
        String line = "x\uD83D\uDC0E".repeat(50_000);
        byte[] text = (line + "\r\nnext").getBytes(StandardCharsets.UTF_8);
        try (TextLineReader lines = new TextLineReader(new ByteArrayInputStream(text), "file=x")) {
            StringBuilder parts = new StringBuilder();
            do {
                String part = lines.next(100);
                assertTrue(part.length() < 20_000, "length=" + part.length());
                parts.append(part);
            } while (lines.isInLine());

            assertEquals(line, parts.toString());
            assertEquals("next", lines.next(100));
        }
    }

    @Test
    void shouldReportTheLineInALegacyEncoding() {
        String text = "a\nb\n" + "c".repeat(20_000) + "\nf\u00fcr\nd";
        UTFDataFormatException e =
                assertThrows(UTFDataFormatException.class, () -> read(text, StandardCharsets.ISO_8859_1));

        assertEquals("text is not UTF-8, save it as UTF-8: file=x line=4", e.getMessage());
    }

    @Test
    void shouldRejectATruncatedLastCharacter() {
        byte[] cut = {(byte) 0xFF, (byte) 0xFE, 'a', 0, '\n', 0, 'b'};
        assertThrows(UTFDataFormatException.class, () -> read(new ByteArrayInputStream(cut)));
    }

    @Test
    void shouldReturnEachLineAsSoonAsItIsTyped() throws IOException {
        PipedOutputStream keyboard = new PipedOutputStream();
        try (TextLineReader lines = new TextLineReader(new PipedInputStream(keyboard), "file=x")) {
            for (String line : new String[] {"", "a", "\u00e4b"}) {
                keyboard.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                keyboard.flush();
                assertEquals(line, lines.next());
            }
            keyboard.close();
            assertNull(lines.next());
        }
    }
}
