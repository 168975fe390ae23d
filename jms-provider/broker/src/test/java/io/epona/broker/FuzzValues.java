package io.epona.broker;

import java.util.Random;

/** Random values for frame fields: mostly valid, occasionally invalid. */
final class FuzzValues {
    private static final long[] EXTREMES = {
        -1,
        0,
        1,
        Byte.MAX_VALUE,
        255,
        Short.MAX_VALUE,
        65_534,
        65_535,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        0xFFFF_FFFEL,
        0xFFFF_FFFFL,
        Long.MAX_VALUE,
        Long.MIN_VALUE,
        Long.MAX_VALUE - 1
    };
    private static final String[] SUFFIXES = {"", "\u0000", "\n", ".*", ".#", "\uD83D\uDE00", " ", "\u00FF", "$temp."};
    private static final int ODD_ONE_IN = 40;

    private final Random random;

    FuzzValues(Random random) {
        this.random = random;
    }

    Random random() {
        return random;
    }

    /** Returns true with a probability of one in {@code count}. */
    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** A number from 1 up to the limit, such as a session id. */
    long number(int limit) {
        return oneIn(ODD_ONE_IN) ? extreme() : 1 + random.nextInt(limit);
    }

    /** This value, or another one. */
    long near(long value) {
        if (oneIn(ODD_ONE_IN)) {
            return extreme();
        }
        return oneIn(ODD_ONE_IN) ? value + random.nextInt(5) - 2 : value;
    }

    long extreme() {
        return EXTREMES[random.nextInt(EXTREMES.length)];
    }

    /** A name from a small set. */
    String name(String stem, int limit) {
        if (oneIn(3 * ODD_ONE_IN)) {
            return stem.repeat(random.nextInt(2_000));
        }
        return stem
                + (1 + random.nextInt(limit))
                + (oneIn(ODD_ONE_IN) ? SUFFIXES[random.nextInt(SUFFIXES.length)] : "");
    }

    /** Bytes for text or value fields; most are invalid. */
    byte[] bytes(int limit) {
        byte[] bytes = new byte[random.nextInt(limit)];
        random.nextBytes(bytes);
        return bytes;
    }

    /** A body length: mostly short, sometimes longer than a small journal segment. */
    int length() {
        int dice = random.nextInt(200);
        if (dice == 0) {
            return random.nextInt(300_000);
        }
        return dice < 10 ? random.nextInt(70_000) : random.nextInt(300);
    }
}
