package io.epona.journal;

/** Receives each recovered record once and in order, on the thread that opens the journal. */
@FunctionalInterface
public interface RecoveredRecordHandler {
    /** @param view one record; valid until this method returns */
    void onRecord(JournalRecordView view);

    /**
     * Whether the group that a record of this type ends is valid only together with the next one. If the log ends
     * there, it is truncated like an incomplete group. Such groups must be flushed together.
     */
    default boolean joinsNextGroup(int type) {
        return false;
    }
}
