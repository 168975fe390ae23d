package io.epona.protocol.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BeginningTest {
    @Test
    void shouldParseTimesAgesAndMessages() {
        assertEquals(Beginning.NOW, Beginning.parse("end").position());
        assertEquals(Beginning.OLDEST, Beginning.parse("start").position());
        assertEquals(1_000_000, Beginning.parse("1970-01-01T00:00:01Z").position());
        assertEquals(1_000_000, Beginning.parse("1970-01-01T01:00:01+01:00").position());
        assertEquals(-7_200_000_000L, Beginning.parse("-2h").position());
        assertEquals("ID:7-1", Beginning.parse("ID:7-1").messageId());
    }

    @Test
    void shouldDescribeTheStartPositionSyntax() {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> Beginning.parse("yesterday"));
        assertTrue(e.getMessage().contains("allowed=2026-12-19T10:00:00Z"), e.getMessage());
        assertTrue(e.getMessage().endsWith(",-7d,start,end,ID:..."), e.getMessage());
    }
}
