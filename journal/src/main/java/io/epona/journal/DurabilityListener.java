package io.epona.journal;

/** Receives the durable position of a {@link Journal}. Called on the journal's writer thread; must not block. */
public interface DurabilityListener {
    /**
     * All records before {@code position} are durable. Positions never decrease; one is repeated when an fsync that was
     * requested for it later completes.
     */
    void onDurable(long position);

    /** A write or sync failed: nothing beyond the last durable position can be relied upon. Called at most once. */
    void onFailed(Throwable cause);

    /**
     * Whether a write that finds no disk space waits for it. Otherwise the journal fails, as it does if it is closed
     * while it waits.
     */
    default boolean waitsForSpace() {
        return false;
    }
}
