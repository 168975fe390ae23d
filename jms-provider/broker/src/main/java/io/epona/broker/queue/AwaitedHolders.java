package io.epona.broker.queue;

import java.util.HashSet;
import java.util.Set;

/**
 * Former consumers of a queue that may have messages of it, as the journal says. Until each of them has resumed or is given
 * up, the queue hands out nothing.
 */
public final class AwaitedHolders {
    private final Runnable onNone;
    /** Most queues never have any: they share the empty set. */
    private Set<Object> holders = Set.of();

    private boolean isSuspended;

    /** @param onNone runs when the last one is awaited no more */
    AwaitedHolders(Runnable onNone) {
        this.onNone = onNone;
    }

    /** Awaits a holder. */
    public void add(Object holder) {
        if (holders.isEmpty()) {
            holders = new HashSet<>();
        }
        holders.add(holder);
    }

    /** Whether none is awaited, and the queue is not suspended. */
    public boolean isEmpty() {
        return holders.isEmpty() && !isSuspended;
    }

    /** Has the queue stand still as if a holder were awaited, while a seek inserts messages; or go on. */
    public void setSuspended(boolean isNowSuspended) {
        isSuspended = isNowSuspended;
        if (isEmpty()) {
            onNone.run();
        }
    }

    /** Whether a holder is awaited. */
    public boolean contains(Object holder) {
        return holders.contains(holder);
    }

    /** Ends the waiting for a holder; whether it was awaited. */
    public boolean remove(Object holder) {
        boolean wasAwaited = holders.contains(holder) && holders.remove(holder);
        if (wasAwaited && holders.isEmpty()) {
            onNone.run();
        }
        return wasAwaited;
    }

    /** A copy. */
    public Set<Object> all() {
        return Set.copyOf(holders);
    }

    void clear() {
        holders = Set.of();
    }
}
