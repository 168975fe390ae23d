package io.epona.journal;

/** Receives what a journal recovers, on the thread that opens it: a checkpoint, if there is one, and then records. */
@FunctionalInterface
public interface JournalRecoveryHandler extends RecoveredRecordHandler {
    /**
     * Offers a complete, verified checkpoint before any record.
     *
     * @return true if it was read, so that only the records from {@link CheckpointReader#position()} on follow; false
     *     to receive all records, in which case the handler must discard whatever it read from the checkpoint
     */
    default boolean onCheckpoint(CheckpointReader reader) {
        return false;
    }

    /**
     * Called after the last record, before any file is changed. Only the handler can determine whether the segments
     * before the oldest one were dropped or are missing.
     *
     * @param oldest the segment that the log starts with
     * @throws JournalCorruptException to reject the log
     */
    default void onEnd(JournalSegment oldest) throws JournalCorruptException {}

    /** Called by a replica that goes on passing records to this handler: it may have dropped the start of its log. */
    default void onLogStart(Journal journal) {}

    /** The position that such a replica passes to {@link Journal#keepFilesFor}. */
    default long keptPosition() {
        return Long.MAX_VALUE;
    }
}
