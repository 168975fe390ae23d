package io.epona.protocol.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StartPositionTest {
    @Test
    void shouldParseTimesAgesAndMessages() {
        assertEquals(StartPosition.NOW, StartPosition.parse("end").position());
        assertEquals(StartPosition.OLDEST, StartPosition.parse("start").position());
        assertEquals(1_000_000, StartPosition.parse("1970-01-01T00:00:01Z").position());
        assertEquals(1_000_000, StartPosition.parse("1970-01-01T01:00:01+01:00").position());
        assertEquals(-7_200_000_000L, StartPosition.parse("-2h").position());
        assertEquals("ID:7-1", StartPosition.parse("ID:7-1").messageId());
    }

    @Test
    void shouldDescribeTheStartPositionSyntax() {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> StartPosition.parse("yesterday"));
        assertTrue(e.getMessage().contains("allowed=2026-12-19T10:00:00Z"), e.getMessage());
        assertTrue(e.getMessage().endsWith(",-7d,start,end,ID:..."), e.getMessage());
    }
}
