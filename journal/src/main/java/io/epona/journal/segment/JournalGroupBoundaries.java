package io.epona.journal.segment;

/**
 * The group boundaries that the owner has published, at which the writer may end a batch. The owner adds, and one other
 * thread at a time takes. Keeps a bounded number of pending positions, and always the last one.
 */
public final class JournalGroupBoundaries {
    private static final int CAPACITY = 1024;

    private final long[] ring = new long[CAPACITY];
    private volatile long head;
    private volatile long tail;
    private volatile long last;

    public JournalGroupBoundaries(long start) {
        last = start;
    }

    /** Owner thread only. */
    public void add(long position) {
        long at = tail;
        if (at - head < CAPACITY) {
            ring[(int) at & CAPACITY - 1] = position;
            tail = at + 1;
        }
        last = position;
    }

    /** The last one added. Any thread. */
    public long last() {
        return last;
    }

    /**
     * Takes the last position up to a limit or, if all are beyond it, the first.
     *
     * @param done positions up to this one are skipped
     */
    public long take(long done, long limit) {
        // Read first, so that positions added meanwhile are taken next time, in order.
        long newest = last;
        long end = tail;
        long at = head;
        long taken = done;
        while (at < end) {
            long position = ring[(int) at & CAPACITY - 1];
            if (taken > done && position > limit) {
                head = at;
                return taken;
            }
            taken = Math.max(taken, position);
            at++;
        }
        head = at;
        return taken > done && newest > limit ? taken : Math.max(taken, newest);
    }
}
