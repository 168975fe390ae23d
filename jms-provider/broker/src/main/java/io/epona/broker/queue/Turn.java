package io.epona.broker.queue;

/**
 * One turn of dispatching: what may be done in it, and what stands in the way of doing more. The same object serves all
 * queues, one after the other.
 */
public final class Turn {
    private final ScanBudget budget = new ScanBudget();
    private final EntryFilter isIntact;
    private final Visibility visibility = new Visibility();
    private long nowMs;
    private int limit;
    private EntryVisitor onExpired;
    private boolean isHidden;
    private boolean isUnfinished;
    private boolean isExhausted;

    /** For any number of turns that do not read messages. */
    public Turn() {
        this((chunk, index) -> true);
    }

    /** @param isIntact is asked right before a message is delivered, and has a damaged one quarantined */
    public Turn(EntryFilter isIntact) {
        this.isIntact = isIntact;
    }

    /**
     * Begins a turn.
     *
     * @param newDurablePosition messages in the journal from here on are not yet visible
     * @param newNowMs messages that expire up to now go to {@code onExpired} instead, which must remove or delay them
     * @param newLimit of messages
     * @param sharers how many queues have a turn in this duty cycle: they share what may be scanned
     * @return this
     */
    public Turn begin(long newDurablePosition, long newNowMs, int newLimit, int sharers, EntryVisitor newOnExpired) {
        visibility.hideFromPosition(newDurablePosition);
        nowMs = newNowMs;
        limit = newLimit;
        if (onExpired != newOnExpired) {
            // To write what is there already would be work for the garbage collector.
            onExpired = newOnExpired;
        }
        isHidden = false;
        isUnfinished = false;
        isExhausted = false;
        budget.refill(sharers);
        return this;
    }

    long durablePosition() {
        return visibility.durablePosition();
    }

    Visibility visibility() {
        return visibility;
    }

    long nowMs() {
        return nowMs;
    }

    /** Messages from a number on are not yet visible either. */
    void withhold(long newFirstWithheld) {
        visibility.hideFromNumber(newFirstWithheld);
    }

    /** Whether a message must not be seen yet, because it or what put it there is not durable. */
    boolean hides(EntryChunk chunk, int index) {
        return visibility.hides(chunk.position(index), chunk.number(index));
    }

    ScanBudget budget() {
        return budget;
    }

    boolean isOver() {
        return limit <= 0;
    }

    /** A message was dealt with. */
    void use() {
        limit--;
    }

    /** Takes a message off the books if it has expired; whether it has. */
    boolean dropIfExpired(EntryChunk chunk, int index) {
        if (!chunk.isExpired(index, nowMs)) {
            return false;
        }
        onExpired.onEntry(chunk, index);
        use();
        return true;
    }

    /** Checks a message right before its delivery; a damaged one is reported for quarantine. */
    boolean isDamaged(EntryChunk chunk, int index) {
        return !isIntact.matches(chunk, index);
    }

    /** There is a message that is not durable yet. */
    void noteHidden() {
        isHidden = true;
    }

    /** There is nothing left that anybody may have. */
    void noteExhausted() {
        isExhausted = true;
    }

    boolean isExhausted() {
        return isExhausted;
    }

    /** There is more to look at. */
    void noteUnfinished() {
        isUnfinished = true;
    }

    /** What the turn came to when nobody takes more. */
    DispatchResult result() {
        if (isUnfinished) {
            return DispatchResult.LIMIT;
        }
        return isHidden ? DispatchResult.NOT_DURABLE : DispatchResult.DONE;
    }
}
