package io.epona.gateway.core;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a socket is left unread until the next millisecond, so that the sends and settlements of a client that
 * writes each one separately reach the core in batches. Otherwise each wakes up the gateway, the core and the journal.
 *
 * <p>A pause must not make the client wait. Each message therefore comes with its <em>window</em>: how many such
 * messages the client writes before it needs a response. A socket pauses only while a millisecond's messages are a
 * small part of the smallest recent window. A blocking send, a transaction and a request have a window of 1. Event loop
 * only.
 */
public final class ReadBatching {
    /** All sockets resume at the same multiples of this, and so share a wake-up and an fsync. */
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Fewer messages in a tick save less than the timer costs. */
    static final int MIN_MESSAGES = 4;

    /** A tick's input must fit the socket's receive buffer. */
    static final int MAX_BYTES = 64 * 1024;

    static final int TICKS_PER_WINDOW = 4;

    /** A client that has waited for a response is expected to do so again for this long. */
    static final long WINDOW_MEMORY_NS = TimeUnit.SECONDS.toNanos(1);

    // Since the last flush.
    private int newMessages;
    private long newBytes;
    private long newWindow = Long.MAX_VALUE;
    private boolean endsWithLoneSend;

    private long tick;
    private long tickMessages;
    private long tickBytes;
    private boolean wasLastTickFull;

    private long window = Long.MAX_VALUE;
    private long windowSinceNs;

    ReadBatching() {}

    /** Counts input from the client's socket. */
    public void onRead(int bytes) {
        newBytes += bytes;
    }

    /** @param isLone whether its session has no other unconfirmed send */
    void onSend(long sendWindow, boolean isLone) {
        onMessage(sendWindow);
        endsWithLoneSend = isLone;
    }

    void onMessage(long messageWindow) {
        newMessages++;
        newWindow = Math.min(newWindow, messageWindow);
    }

    /** The client has asked for something that it probably waits for. */
    void onRequest() {
        newWindow = 1;
    }

    /** Returns how long to pause reading, now that the input so far has gone to the core; 0 for no pause. */
    public long onFlushed(long nowNs) {
        long newTick = Math.floorDiv(nowNs, TICK_NS);
        if (newTick != tick) {
            wasLastTickFull = newTick == tick + 1 && isTickFull();
            tick = newTick;
            tickMessages = 0;
            tickBytes = 0;
        }
        if (newWindow <= window || newMessages > 0 && nowNs - windowSinceNs > WINDOW_MEMORY_NS) {
            window = newWindow;
            windowSinceNs = nowNs;
        }
        tickMessages += newMessages;
        tickBytes += newBytes;
        boolean isStreaming = newBytes > 0 && tickMessages >= MIN_MESSAGES && !endsWithLoneSend;
        newMessages = 0;
        newBytes = 0;
        newWindow = Long.MAX_VALUE;
        endsWithLoneSend = false;
        return isStreaming && !isTickFull() && !wasLastTickFull ? TICK_NS - Math.floorMod(nowNs, TICK_NS) : 0;
    }

    private boolean isTickFull() {
        return tickMessages > window / TICKS_PER_WINDOW || tickBytes > MAX_BYTES;
    }
}
