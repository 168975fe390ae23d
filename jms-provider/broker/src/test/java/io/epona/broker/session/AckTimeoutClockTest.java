package io.epona.broker.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class AckTimeoutClockTest {
    @Test
    void shouldBeginAgainOnlyForAsManySettlementsAsWereAhead() {
        AckTimeoutClock clock = new AckTimeoutClock(1, 10, 2);
        clock.advance(100, 10);
        assertEquals(100, clock.elapsedMs());

        clock.advance(100, 11);
        assertEquals(0, clock.elapsedMs());
        clock.advance(100, 12);
        assertEquals(0, clock.elapsedMs());

        clock.advance(100, 13);
        assertEquals(100, clock.elapsedMs());
    }
}
