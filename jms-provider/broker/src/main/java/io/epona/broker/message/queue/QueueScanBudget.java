package io.epona.broker.message.queue;

/**
 * Limits how much one scan may examine before yielding. An entry costs 1. Evaluating its message costs more, and that
 * cost grows with the size. The last operation may exceed the budget.
 */
public final class QueueScanBudget {
    private static final int MAX_BUDGET = 16_000;
    private static final int MIN_BUDGET = 500;
    private static final int MESSAGE_COST = 16;
    private static final int BYTES_PER_UNIT_SHIFT = 8;

    private long remaining;
    private boolean isAwaitingRead;

    /**
     * Resets the budget.
     *
     * @param sharers how many scans share it. A single scan can evaluate about a thousand small messages; each of very
     *     many, about thirty
     */
    public void refill(int sharers) {
        remaining = Math.max(MIN_BUDGET, MAX_BUDGET / Math.max(1, sharers));
        isAwaitingRead = false;
    }

    void refillLike(QueueScanBudget other) {
        remaining = other.remaining;
        isAwaitingRead = false;
    }

    /** Stops the scan, because what it needs next is still being read from the disk. */
    public void awaitRead() {
        isAwaitingRead = true;
    }

    /** Whether the scan's owner should park until a read has ended, instead of continuing in the next duty cycle. */
    public boolean isAwaitingRead() {
        return isAwaitingRead;
    }

    /** Lets another scan use the rest of the budget. Returns whether the last one awaits a read. */
    public boolean endScan() {
        boolean wasAwaiting = isAwaitingRead;
        isAwaitingRead = false;
        return wasAwaiting;
    }

    /** Charges for looking up this many keys in an index. */
    void chargeLookup(int keyCount) {
        remaining -= keyCount;
    }

    /** Whether the scan should stop. */
    public boolean isSpent() {
        return remaining <= 0 || isAwaitingRead;
    }

    /** Charges for examining an entry. */
    public void chargeEntry() {
        remaining--;
    }

    /**
     * Charges for reading a message.
     *
     * @param length the message size
     * @param extra the additional cost of the filter
     */
    public void chargeMessage(int length, int extra) {
        remaining -= MESSAGE_COST + (length >>> BYTES_PER_UNIT_SHIFT) + extra;
    }
}
