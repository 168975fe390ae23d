package io.epona.protocol.transport;

/**
 * Shares out memory among large frames so that they cannot crowd out smaller ones: a frame may take at most half of
 * what is left. One frame that does not fit is admitted on top, so every frame gets its turn. Not thread-safe.
 */
final class LargeFrameQuota {
    private final long limit;
    private long withinLimit;

    /** The frame that is admitted on top; null for none. */
    private Object extra;

    private int extraLength;

    LargeFrameQuota(long limit) {
        this.limit = limit;
    }

    boolean admits(int length) {
        return extra == null || fits(length);
    }

    private boolean fits(int length) {
        return 2L * length <= limit - withinLimit;
    }

    /** Counts a frame, even one that is not admitted. */
    void acquire(Object frame, int length) {
        if (extra == null && !fits(length)) {
            extra = frame;
            extraLength = length;
        } else {
            withinLimit += length;
        }
    }

    void release(Object frame, int length) {
        if (frame == extra) {
            extra = null;
            extraLength = 0;
        } else {
            withinLimit -= length;
        }
    }

    /** The bytes of all frames but the one on top. */
    long withinLimit() {
        return withinLimit;
    }

    long used() {
        return withinLimit + extraLength;
    }
}
