package io.epona.broker.message;

import java.util.concurrent.TimeUnit;

/**
 * The two scales of message numbers. A <em>coarse</em> number is an arrival time in microseconds since 1970. Once more
 * than a million messages arrive per second, a broker changes to <em>fine</em> numbers: 10^17 plus that time in units
 * of 10 ns. The ranges are disjoint, so a number shows its scale, and every fine one follows every coarse one.
 */
public final class MessageNumbers {
    /** Numbers have at most this many bits, fine ones until the year 2120. */
    public static final int BITS = 59;

    private static final long FIRST_FINE = 100_000_000_000_000_000L;
    /** Later times, from the year 3554 on, are capped so that their fine numbers do not overflow. */
    private static final long MAX_TIME_US = FIRST_FINE / 2;

    private static final long FINE_PER_US = 100;
    private static final long US_PER_MS = 1_000;

    private MessageNumbers() {}

    public static boolean isFine(long number) {
        return number >= FIRST_FINE;
    }

    /** The coarse number of a time. */
    static long coarseAt(long timeMs) {
        return Math.min(TimeUnit.MILLISECONDS.toMicros(timeMs), MAX_TIME_US);
    }

    /** The fine number of the same time as a coarse one. */
    public static long refine(long coarse) {
        return FIRST_FINE + Math.min(coarse, MAX_TIME_US) * FINE_PER_US;
    }

    /** The time of a number, rounded down. */
    public static long timeUs(long number) {
        return isFine(number) ? (number - FIRST_FINE) / FINE_PER_US : number;
    }

    /** The time of a number, rounded down. */
    public static long timeMs(long number) {
        return timeUs(number) / US_PER_MS;
    }

    /** The time of a number, rounded up. */
    public static long ceilingMs(long number) {
        return timeMs(number - 1 + US_PER_MS * (isFine(number) ? FINE_PER_US : 1));
    }
}
