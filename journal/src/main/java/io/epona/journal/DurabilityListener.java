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

    /**
     * Whether the owner keeps another durable copy of all records behind {@link Journal#syncedPosition()}, and appends them
     * again after a crash. The journal then defers the fsyncs that nobody asks for, and skips those of segments that are dropped
     * meanwhile. Asked once, when the journal is opened.
     */
    default boolean replaysUnsynced() {
        return false;
    }
}
