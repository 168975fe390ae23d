package io.epona.stomp;

/** The wall clock, for the times in messages. */
final class StompClock {
    private StompClock() {}

    static long nowMs() {
        return System.currentTimeMillis();
    }
}
