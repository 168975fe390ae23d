package io.epona.jms.receive;

import java.util.concurrent.TimeUnit;

/**
 * The rule for how many messages a consumer may prefetch. The window doubles while it makes a fast consumer wait, and
 * shrinks when the consumer stays slow, so that whatever exceeds the initial size is only a moment's work. Guarded by
 * the session lock.
 */
final class PrefetchWindow {
    /** The period over which the consumer's rate is measured. */
    static final long PERIOD_MS = 100;

    /** A window grows only if the consumer takes this long for it at most, and shrinks to this much work. */
    private static final long FAST_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A grown window shrinks if the consumer takes longer than this for it. */
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * How long it must be that slow. Competing consumers get the returned messages after later ones, so a pause for garbage
     * collection or a wait for a core must not be enough.
     */
    private static final long SHRINK_DELAY_NS = TimeUnit.SECONDS.toNanos(2);

    private final int minSize;
    private final int maxSize;
    private int size;
    /** The length of the latest consecutive slow periods. */
    private long slowNs;

    // The current period
    private long startNs;
    private long takenCount;
    private boolean hasWaited;
    private boolean isLimiting;

    /** A window of 0 or 1, which asks for fair dispatch, never grows. */
    PrefetchWindow(int minSize, int maxSize) {
        this.minSize = minSize;
        this.maxSize = minSize <= 1 ? minSize : maxSize;
        this.size = minSize;
    }

    int size() {
        return size;
    }

    boolean isFixed() {
        return maxSize == minSize;
    }

    boolean isGrown() {
        return size > minSize;
    }

    void beginPeriod(long nowNs) {
        startNs = nowNs;
        takenCount = 0;
        hasWaited = false;
        isLimiting = false;
    }

    /** The application has taken a message. */
    void onTaken() {
        takenCount++;
    }

    /** The application wants a message, and none is prefetched. */
    void onEmpty() {
        hasWaited = true;
    }

    /** Half of the window was used before half of the byte limit, so a larger window would let more arrive. */
    void onLimiting() {
        isLimiting = true;
    }

    /** Resizes the window by the period that ends now, and begins the next. */
    void endPeriod(long nowNs) {
        long elapsedNs = Math.max(1, nowNs - startNs);
        long fastCount = takenCount * FAST_NS / elapsedNs;
        slowNs = isSlow(takenCount * SLOW_NS / elapsedNs) ? slowNs + elapsedNs : 0;
        if (hasWaited && isLimiting && fastCount >= size) {
            size = Math.min(maxSize, 2 * size);
        } else if (slowNs >= SHRINK_DELAY_NS) {
            size = (int) Math.max(minSize, fastCount);
        }
        beginPeriod(nowNs);
    }

    /** A consumer that runs out of messages is held back by their supply, so it keeps its window unless it is nearly idle. */
    private boolean isSlow(long countInSlowNs) {
        return countInSlowNs < (hasWaited ? minSize : size);
    }

    void reset() {
        size = minSize;
        slowNs = 0;
    }
}
