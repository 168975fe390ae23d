package io.epona.tck.support;

/** The wall clock that the in-process provider uses for message timestamps. */
public final class TestClock {
    private TestClock() {}

    /** Unix time in milliseconds. */
    public static long nowMs() {
        return System.currentTimeMillis();
    }
}
