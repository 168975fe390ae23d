package io.epona.gateway.core;

import static io.epona.gateway.core.ReadBatching.TICK_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the reads of a client that has once had 256 sends unconfirmed, and writes 20 in a millisecond if it can. */
class PauseLengthTest {
    private static final int WINDOW = 256;
    private static final int RATE = 20;
    private static final int TICKS = 4_800;

    private final ReadBatching batching = new ReadBatching();
    private long tick;
    private long lastReadTick = -1;
    private int readCount;
    private long messageCount;

    /** @param writtenIn how many messages the client writes in so many ticks after a read */
    private void stream(LongUnaryOperator writtenIn) {
        readCount = 0;
        messageCount = 0;
        for (long end = tick + TICKS; tick < end; ) {
            long count = writtenIn.applyAsLong(tick - lastReadTick);
            for (int i = 0; i < count; i++) {
                batching.onRead(1_200);
                batching.onSend(WINDOW, false);
            }
            readCount++;
            messageCount += count;
            lastReadTick = tick;
            tick += Math.max(1, batching.onFlushed(tick * TICK_NS) / TICK_NS);
        }
    }

    private void assertMostlyLongPauses() {
        assertTrue(readCount < TICKS * 0.4, "reads=" + readCount);
    }

    @Test
    void shouldReadASteadyStreamEveryThreeTicks() {
        stream(ticks -> RATE * ticks);

        assertMostlyLongPauses();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 12, 20, 40})
    void shouldKeepTheRateOfAClientThatBeginsToWaitAfterFewerMessages(int limit) {
        stream(ticks -> RATE * ticks);
        LongUnaryOperator limited = ticks -> Math.min(limit, RATE * ticks);
        stream(limited);

        stream(limited);

        assertTrue(messageCount > 0.95 * TICKS * Math.min(limit, RATE), "messages=" + messageCount);
    }

    @Test
    void shouldReturnToLongPausesOnceTheClientNoLongerWaits() {
        stream(ticks -> RATE);
        stream(ticks -> RATE * ticks);

        stream(ticks -> RATE * ticks);

        assertMostlyLongPauses();
    }

    @Test
    void shouldNotKeepPausingAStreamThatHasBecomeSlow() {
        stream(ticks -> RATE * ticks);

        stream(ticks -> 2 * ticks);

        assertTrue(readCount >= TICKS - 2 * PauseLength.LONG_TICKS, "reads=" + readCount);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPauseOnlyBrieflyOnceAPauseHasHeldUpABlockingSend(boolean hasPipelinedBefore) {
        stream(ticks -> RATE * ticks);
        batching.onRead(1);
        batching.onMessage(WINDOW);
        batching.onSend(hasPipelinedBefore ? WINDOW : 1, true);
        batching.onFlushed(tick * TICK_NS);

        stream(ticks -> RATE * ticks);

        assertEquals(TICKS, readCount);
    }
}
