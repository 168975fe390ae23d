package io.epona.cluster.net;

import java.util.BitSet;

/**
 * Accepts each sequence number of one sender once, and none that is far behind the highest, as DTLS does. For one
 * thread.
 */
final class DatagramAntiReplayWindow {
    /**
     * A sender counts across all its sockets, so a datagram may be overtaken by all that other sockets have buffered.
     */
    static final int SIZE = 1 << 16;

    private final BitSet seen = new BitSet(SIZE);
    private final long first;
    private long next;

    /** @param first what the sender had sent before its key arrived may have been recorded, and is rejected */
    DatagramAntiReplayWindow(long first) {
        this.first = first;
        next = first;
    }

    boolean isFresh(long sequence) {
        return sequence >= next || sequence >= first && sequence >= next - SIZE && !seen.get(index(sequence));
    }

    /** Only for a fresh number, once its datagram is authenticated. */
    void accept(long sequence) {
        for (long skipped = Math.max(next, sequence - SIZE); skipped < sequence; skipped++) {
            seen.clear(index(skipped));
        }
        seen.set(index(sequence));
        next = Math.max(next, sequence + 1);
    }

    private static int index(long sequence) {
        return (int) (sequence & (SIZE - 1));
    }
}
