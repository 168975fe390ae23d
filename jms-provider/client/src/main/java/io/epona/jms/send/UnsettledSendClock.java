package io.epona.jms.send;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Gives an upper bound on the age of a session's oldest unsettled sequence. It reads the monotonic clock and the wall
 * clock, because the first stands still while a machine is suspended and the second can be set back. Guarded by the
 * session lock.
 */
final class UnsettledSendClock {
    /** In a stream of sends, this many share one reading of the clocks. */
    private static final int SEQUENCES_PER_READING = 64;

    /** The time before a sequence, and all later ones, were sent. */
    private record Reading(long sequence, long monotonicNs, long unixTimeMs) {}

    private final LongSupplier monotonicNs;
    private final LongSupplier unixTimeMs;
    private final ArrayDeque<Reading> later = new ArrayDeque<>(1);
    /** Null if all sequences are settled. */
    private Reading oldest;

    private long lastSequence;

    UnsettledSendClock(LongSupplier monotonicNs, LongSupplier unixTimeMs) {
        this.monotonicNs = monotonicNs;
        this.unixTimeMs = unixTimeMs;
    }

    /** Must precede the first write of the sequence. */
    void onAdded(long sequence) {
        lastSequence = sequence;
        if (oldest == null) {
            oldest = read();
        } else if (sequence % SEQUENCES_PER_READING == 0) {
            later.add(read());
        }
    }

    private Reading read() {
        return new Reading(lastSequence, monotonicNs.getAsLong(), unixTimeMs.getAsLong());
    }

    void onSettledTo(long sequence) {
        while (!later.isEmpty() && later.peek().sequence() <= sequence + 1) {
            oldest = later.poll();
        }
        if (sequence >= lastSequence) {
            oldest = null;
        }
    }

    /** Returns 0 if all sequences are settled. */
    long oldestAgeMs() {
        if (oldest == null) {
            return 0;
        }
        long monotonicMs = TimeUnit.NANOSECONDS.toMillis(monotonicNs.getAsLong() - oldest.monotonicNs());
        return Math.max(monotonicMs, unixTimeMs.getAsLong() - oldest.unixTimeMs());
    }
}
