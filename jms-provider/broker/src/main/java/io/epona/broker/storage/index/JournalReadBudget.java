package io.epona.broker.storage.index;

/** How many bytes of the log a reader may read before it yields. The last read may exceed the budget. */
public final class JournalReadBudget {
    private long left;

    public void refill(int length) {
        left = length;
    }

    public void charge(long length) {
        left -= length;
    }

    public boolean isSpent() {
        return left <= 0;
    }
}
