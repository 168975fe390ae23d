package io.epona.broker.message.match;

/**
 * Bounds the heap of all {@link MessageKeyIndex} instances of a broker, and of what else spares selectors a scan. The
 * largest stops first, and leaves room for the others.
 */
public final class KeyIndexBudget {
    private static final int ROOM_FACTOR = 8;

    private long limit = Long.MAX_VALUE;
    private long usedBytes;

    public void setLimit(long bytes) {
        limit = bytes;
    }

    public long usedBytes() {
        return usedBytes;
    }

    /** Whether an index of this size may take one more step of growth. */
    public boolean admitsGrowth(long heldBytes) {
        return heldBytes / ROOM_FACTOR < limit - usedBytes;
    }

    public void add(long bytes) {
        usedBytes += bytes;
    }
}
