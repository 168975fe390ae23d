package io.epona.broker.message.queue;

import java.util.HashSet;
import java.util.Set;

/**
 * Former consumers that, according to the journal, may still hold unacknowledged messages of a queue. The queue
 * delivers nothing until each of them has resumed or been abandoned.
 */
public final class ConsumersAwaitingResume {
    private static final Runnable NOTHING = () -> {};

    private final Runnable onNone;
    /** Most queues never have any holders and share the empty set. */
    private Set<Object> holders = Set.of();

    private Runnable onResolved = NOTHING;
    private boolean isSuspended;
    private long lastNumberBeforeRestart = Long.MAX_VALUE;

    /** @param onNone runs when the last holder is removed */
    ConsumersAwaitingResume(Runnable onNone) {
        this.onNone = onNone;
    }

    public void add(Object holder) {
        if (holders.isEmpty()) {
            holders = new HashSet<>();
        }
        holders.add(holder);
    }

    /** Whether no holder is awaited and the queue is not suspended. */
    public boolean isEmpty() {
        return holders.isEmpty() && !isSuspended;
    }

    /** Suspends or resumes delivery, as if a holder were awaited. Used while a seek inserts messages. */
    public void setSuspended(boolean isNowSuspended) {
        isSuspended = isNowSuspended;
        if (isEmpty()) {
            onNone.run();
        }
    }

    /** @param newOnResolved runs when no holder is awaited any more */
    public void onRestart(long lastNumber, Runnable newOnResolved) {
        lastNumberBeforeRestart = lastNumber;
        onResolved = newOnResolved;
    }

    /** Whether a message with this number would have arrived since the restart, and cannot have been delivered yet. */
    public boolean isHeldBack(long number) {
        return !holders.isEmpty() && number > lastNumberBeforeRestart;
    }

    public boolean contains(Object holder) {
        return holders.contains(holder);
    }

    /** Stops waiting for a holder, and returns whether it was awaited. */
    public boolean remove(Object holder) {
        boolean wasAwaited = holders.contains(holder) && holders.remove(holder);
        if (wasAwaited && holders.isEmpty()) {
            clear();
            onNone.run();
        }
        return wasAwaited;
    }

    /** Returns a copy of the holders. */
    public Set<Object> all() {
        return Set.copyOf(holders);
    }

    void clear() {
        holders = Set.of();
        onResolved.run();
        onResolved = NOTHING;
    }
}
