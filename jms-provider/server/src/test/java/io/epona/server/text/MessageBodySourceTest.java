package io.epona.server.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageBodySourceTest {
    @Test
    void shouldReturnEachLineIncludingAnUnterminatedLastOne() throws IOException {
        try (MessageBodySource source = lines("a\n\nä".getBytes(StandardCharsets.UTF_8))) {
            assertEquals("a", source.next());
            assertEquals("", source.next());
            assertEquals("ä", source.next());
            assertNull(source.next());
        }
    }

    @Test
    void shouldRejectInvalidUtf8() throws IOException {
        try (MessageBodySource source = lines(new byte[] {'a', (byte) 0xFF, '\n'})) {
            assertThrows(IOException.class, source::next);
        }
    }

    @Test
    void shouldStripAByteOrderMark() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            try (MessageBodySource source = lines("\uFEFFfirst\r\nsecond".getBytes(charset))) {
                assertEquals("first", source.next());
                assertEquals("second", source.next());
            }
        }
    }

    @Test
    void shouldGenerateTheRequestedCountAndSize() throws IOException {
        try (MessageBodySource source = MessageBodySource.generated(2, 4)) {
            assertEquals("1 xx", source.next());
            assertEquals("2 xx", source.next());
            assertNull(source.next());
        }
    }

    @Test
    void shouldTruncateTheNumberInAShortBody() throws IOException {
        try (MessageBodySource source = MessageBodySource.generated(1, 0)) {
            assertEquals("", source.next());
            assertNull(source.next());
        }
    }

    private static MessageBodySource lines(byte[] input) {
        return MessageBodySource.input(new ByteArrayInputStream(input));
    }
}
