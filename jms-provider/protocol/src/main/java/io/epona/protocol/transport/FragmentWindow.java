package io.epona.protocol.transport;

import java.util.concurrent.TimeUnit;

/**
 * Limits the unacknowledged fragments of a socket to what its link carries without a queue building up, wherever that
 * queue would be: in either kernel, a proxy or a router. The window grows while round trips stay near the shortest one,
 * and shrinks otherwise. Not thread-safe.
 */
final class FragmentWindow {
    private static final int MIN_FRAGMENT_LENGTH = 1024;

    /**
     * With its header, a fragment fills one TLS record, and a whole number of them fill a read. The receiver has to
     * copy a fragment that spans two.
     */
    private static final int MAX_FRAGMENT_LENGTH = 16 * 1024 - FragmentFrames.FRAGMENT_OVERHEAD;

    private static final int FRAGMENTS_PER_WINDOW = 4;

    /** With one fragment, the link would be idle while the acknowledgement travels. */
    private static final int MIN_SIZE = 2 * MIN_FRAGMENT_LENGTH;

    private static final int MAX_SIZE = 8 * 1024 * 1024;

    /** The queueing delay that is tolerated on top of a quarter of the shortest round trip. */
    private static final long TARGET_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * The tolerated delay if the whole window is acknowledged at once, which points to a busy peer and not to a queue
     * in the network.
     */
    private static final long JITTER_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A delay that outlasts this many adjustments at the minimum size is caused by other traffic. */
    private static final int MAX_YIELDS = 4;

    private int yieldCount;
    private int size = 2 * MIN_SIZE;
    private int inFlight;
    private long shortestNs = Long.MAX_VALUE;

    // Since the last adjustment.
    private int acknowledged;
    private long latestNs;

    int inFlight() {
        return inFlight;
    }

    int fragmentLength() {
        return Math.max(MIN_FRAGMENT_LENGTH, Math.min(MAX_FRAGMENT_LENGTH, size / FRAGMENTS_PER_WINDOW));
    }

    boolean hasRoom() {
        return inFlight + fragmentLength() <= size;
    }

    void onSent(int length) {
        inFlight += length;
    }

    void onAcknowledged(int length, long roundTripNs) {
        inFlight -= length;
        acknowledged += length;
        latestNs = roundTripNs;
        shortestNs = Math.min(shortestNs, roundTripNs);
    }

    /** Called after the acknowledgements of a read, which a slow link would have spread out. */
    void adjust() {
        if (acknowledged == 0) {
            return;
        }
        boolean isQueueing = latestNs - shortestNs > (inFlight > 0 ? TARGET_DELAY_NS : JITTER_NS) + shortestNs / 4;
        yieldCount = isQueueing && size == MIN_SIZE ? yieldCount + 1 : 0;
        if (yieldCount >= MAX_YIELDS) {
            shortestNs = latestNs;
        }
        size = Math.max(MIN_SIZE, Math.min(MAX_SIZE, isQueueing ? size - acknowledged / 2 : size + acknowledged));
        acknowledged = 0;
    }

    /** A fragment will never be acknowledged. */
    void forget(int length) {
        inFlight -= length;
    }

    /** Nothing is being sent. The route or the other traffic may have changed by the next frame. */
    void onIdle() {
        adjust();
        shortestNs = Long.MAX_VALUE;
    }
}
