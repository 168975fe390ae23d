package io.epona.broker.replica;

import java.util.Collection;
import java.util.List;

/**
 * The wall clocks of the other members, as they were last measured. Each is kept as its difference from this machine's
 * monotonic clock, so it runs on while its member is down, and a step of the local wall clock does not move it.
 * Immutable.
 */
public final class PeerClocks {
    /** Clocks that differ by no more than this agree. */
    public static final long TOLERANCE_MS = 1_000;

    /** No member has reported its clock. */
    public static final PeerClocks NONE = new PeerClocks(List.of());

    /** The tie-breaker that selects the earlier clock. */
    public static final long EARLIER = Long.MIN_VALUE;

    private final long[] originsMs;

    /** @param originsMs for each member, its wall clock minus this machine's monotonic clock */
    public PeerClocks(Collection<Long> originsMs) {
        this.originsMs = originsMs.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    boolean isEmpty() {
        return originsMs.length == 0;
    }

    /**
     * The median of these clocks and the local one. A minority of wrong clocks cannot move it outside the range of the
     * others.
     *
     * @param tieBreakerMs decides between the two middle clocks of an even number
     */
    public long medianMs(long ownMs, long monotonicMs, long tieBreakerMs) {
        long lowerMs = ranked(originsMs.length / 2, ownMs, monotonicMs);
        long upperMs = ranked((originsMs.length + 1) / 2, ownMs, monotonicMs);
        return Math.max(lowerMs, Math.min(upperMs, tieBreakerMs));
    }

    /** The time at an index of all clocks in ascending order, including the local one. */
    private long ranked(int index, long ownMs, long monotonicMs) {
        long atLeastMs = index == 0 ? ownMs : Math.max(ownMs, originsMs[index - 1] + monotonicMs);
        return index == originsMs.length ? atLeastMs : Math.min(atLeastMs, originsMs[index] + monotonicMs);
    }
}
