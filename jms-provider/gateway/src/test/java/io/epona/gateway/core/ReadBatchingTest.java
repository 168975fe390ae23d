package io.epona.gateway.core;

import static io.epona.gateway.core.ReadBatching.MAX_BYTES;
import static io.epona.gateway.core.ReadBatching.MIN_MESSAGES;
import static io.epona.gateway.core.ReadBatching.TICKS_PER_WINDOW;
import static io.epona.gateway.core.ReadBatching.TICK_NS;
import static io.epona.gateway.core.ReadBatching.WINDOW_MEMORY_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadBatchingTest {
    private static final int WINDOW = 256;

    private final ReadBatching batching = new ReadBatching();

    /** Reads so many pipelined sends at once, and returns the pause. */
    private long read(long nowNs, int count, int window) {
        batching.onRead(1);
        for (int i = 0; i < count; i++) {
            batching.onSend(window, false);
        }
        return batching.onFlushed(nowNs);
    }

    @ParameterizedTest
    @ValueSource(longs = {-7, 0, 7})
    void shouldPauseUntilTheNextTickOnceEnoughMessagesHaveArrived(long tick) {
        long tickNs = tick * TICK_NS;

        assertEquals(0, read(tickNs + 100, MIN_MESSAGES - 1, WINDOW));
        assertEquals(TICK_NS - 200, read(tickNs + 200, 1, WINDOW));
        assertEquals(TICK_NS, read(tickNs + TICK_NS, MIN_MESSAGES, WINDOW));
        assertEquals(0, read(tickNs + 2 * TICK_NS, MIN_MESSAGES - 1, WINDOW));
    }

    @Test
    void shouldNotPauseAClientThatWouldRunOutOfWindow() {
        int limit = WINDOW / TICKS_PER_WINDOW;

        assertEquals(TICK_NS, read(0, limit, WINDOW));
        assertEquals(0, read(TICK_NS, limit + 1, WINDOW));
        assertEquals(0, read(2 * TICK_NS, MIN_MESSAGES, WINDOW));
        assertEquals(TICK_NS, read(3 * TICK_NS, MIN_MESSAGES, WINDOW));
    }

    @Test
    void shouldNotPauseAClientThatWouldFillItsSocket() {
        batching.onRead(MAX_BYTES - 1);
        assertEquals(TICK_NS, read(0, MIN_MESSAGES, WINDOW));

        batching.onRead(MAX_BYTES);
        assertEquals(0, read(TICK_NS, MIN_MESSAGES, WINDOW));
    }

    @Test
    void shouldNotPauseForBlockingSendsOfAProducerThatHasPipelinedBefore() {
        for (long nowNs = 0; nowNs < 3 * TICK_NS; nowNs += TICK_NS / 20) {
            batching.onRead(1);
            batching.onSend(WINDOW, true);

            assertEquals(0, batching.onFlushed(nowNs));
        }
    }

    @Test
    void shouldNotPauseAStreamWhoseConnectionHasRecentlyMadeABlockingSend() {
        batching.onSend(1, true);

        assertResumesOnlyAfterAWhile();
    }

    @Test
    void shouldNotPauseAStreamWhoseConnectionHasRecentlyMadeARequest() {
        batching.onRequest();

        assertResumesOnlyAfterAWhile();
    }

    private void assertResumesOnlyAfterAWhile() {
        batching.onFlushed(0);
        assertEquals(0, read(WINDOW_MEMORY_NS, MIN_MESSAGES, WINDOW));
        assertEquals(TICK_NS, read(WINDOW_MEMORY_NS + 2 * TICK_NS, MIN_MESSAGES, WINDOW));
    }

    @Test
    void shouldNotPauseForSettlementsThatTheClientHasNotWritten() {
        for (int i = 0; i < MIN_MESSAGES; i++) {
            batching.onMessage(WINDOW);
        }

        assertEquals(0, batching.onFlushed(0));
    }

    @Test
    void shouldForgetAWindowThatTheProducerNoLongerUses() {
        SendWindow window = new SendWindow();
        window.onSend(WINDOW);
        for (int i = 2; i < 2 * SendWindow.PERIOD; i++) {
            assertEquals(WINDOW, window.onSend(2));
        }

        assertEquals(2, window.onSend(2));
    }
}
