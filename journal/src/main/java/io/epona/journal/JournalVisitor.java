package io.epona.journal;

/** Receives what a {@link ReadOnlyJournalInspector} finds, in position order. A view is valid only during the call. */
public interface JournalVisitor {
    /** A record of a complete group, which recovery would replay if nothing were damaged. */
    void onRecord(JournalRecordView view);

    /**
     * An internal batch record.
     *
     * @param syncedPosition everything before it was synced when the batch was written
     */
    default void onBatch(JournalRecordView view, long syncedPosition) {}

    /** A range that had been durable is damaged. */
    void onDamage(JournalDamagedRange damage);

    /**
     * A record that is lost because of the last reported damage.
     *
     * @param isIntact true for a valid record of an incomplete group; false for the damaged record itself, whose
     *     content cannot be trusted
     */
    default void onLost(JournalRecordView view, boolean isIntact) {}
}
