package io.epona.broker.storage.effect;

/**
 * A scope whose effects are atomic: recovery finds all of them or none. An effect outside any scope is a group of one.
 *
 * <pre>{@code
 * try (RecordGroup group = effects.openGroup()) {
 *     router.store(target, copy);
 *     effects.messagesRemoved(queue, numbers);
 *     group.end();
 * }
 * }</pre>
 *
 * <p>Scopes nest, and an inner one joins the outermost. Each effect has its position at once, but none becomes durable
 * before the outermost scope has ended.
 *
 * <p>An exception must not complete half a group, and {@link #close} cannot tell it from a normal exit; hence {@link
 * #end}. A scope that is closed without it has no consequence if it is empty. Otherwise the state in memory is ahead of
 * the journal for good, so every later effect and flush fails, and the broker stops. Reject a request before its first
 * effect.
 *
 * <p>Instances are reused so that a send allocates none; do not keep one beyond its {@code try} block. Event loop only.
 */
public final class RecordGroup implements AutoCloseable {
    private final RecordGroupTracker tracker;
    private final RecordGroup outer;
    private RecordGroup inner;
    private long countBefore;
    private boolean isOpen;

    /** @param outer null for the outermost scope */
    RecordGroup(RecordGroupTracker tracker, RecordGroup outer) {
        this.tracker = tracker;
        this.outer = outer;
    }

    RecordGroup outer() {
        return outer;
    }

    RecordGroup inner() {
        if (inner == null) {
            inner = new RecordGroup(tracker, this);
        }
        return inner;
    }

    void open() {
        countBefore = tracker.recordCount();
        isOpen = true;
    }

    /** Whether no effect has been written since this scope was opened. */
    public boolean isEmpty() {
        return tracker.recordCount() == countBefore;
    }

    /**
     * Ends this scope, and the group if it is the outermost. An empty scope writes nothing.
     *
     * @throws IllegalStateException if it has ended already, or an inner scope is open or was abandoned
     */
    public void end() {
        tracker.end(this);
        isOpen = false;
    }

    /**
     * @throws IllegalStateException if the scope has effects and has not ended; it is suppressed by the exception that
     *     left it
     */
    @Override
    public void close() {
        if (isOpen) {
            isOpen = false;
            tracker.abandon(this);
        }
    }
}
