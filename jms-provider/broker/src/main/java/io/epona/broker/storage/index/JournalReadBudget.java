package io.epona.broker.storage.index;

/**
 * Decides when a reader of the log yields the event loop: once it has used the CPU time of one step, measured in bytes,
 * or needs data that is not in memory. The last read may exceed the budget.
 */
public final class JournalReadBudget {
    /** How many bytes of the log one step processes for a client. */
    public static final int STEP_LENGTH = 256 * 1024;

    private long left;
    private boolean isAwaitingRead;

    /** Begins a step of this many bytes, or continues the one that has waited for a read. */
    public void refill(int length) {
        left = isAwaitingRead && left > 0 ? left : length;
        isAwaitingRead = false;
    }

    public void charge(long length) {
        left -= length;
    }

    /** Returns the result of a fetch, and interrupts the step if that has failed. */
    public boolean require(boolean isFetched) {
        isAwaitingRead |= !isFetched;
        return isFetched;
    }

    /** Whether the reader must {@linkplain io.epona.journal.JournalReads#park park} before it continues. */
    public boolean isAwaitingRead() {
        return isAwaitingRead;
    }

    public boolean isSpent() {
        return left <= 0 || isAwaitingRead;
    }
}
