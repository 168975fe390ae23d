package io.epona.protocol.loop;

import io.epona.shaded.io.netty.util.concurrent.EventExecutor;
import io.epona.shaded.io.netty.util.concurrent.Ticker;

/** The monotonic clock of an event loop, which also drives its timers. A simulated loop has a virtual one. */
public final class LoopClock {
    private LoopClock() {}

    /** Equals {@link System#nanoTime} on a real loop. Any thread. */
    public static long nanoTime(EventExecutor loop) {
        Ticker ticker = loop.ticker();
        return ticker.initialNanoTime() + ticker.nanoTime();
    }
}
