package io.epona.journal.read;

/** Runs blocking reads, in any order. Its methods are called by the journal's owner. */
@FunctionalInterface
public interface ReadExecutor {
    /**
     * Runs a read later. One that becomes awaited is submitted a second time.
     *
     * @param isAwaited whether a reader is parked for it, so that it should not queue behind all reads ahead
     */
    void submit(DiskRead read, boolean isAwaited);

    /** Discards the reads that have not begun, and waits for the others. */
    default void close() {}
}
