package io.epona.journal;

/** Receives each recovered record once and in order, on the thread that opens the journal. */
@FunctionalInterface
public interface RecoveredRecordHandler {
    /** @param view one record; valid until this method returns */
    void onRecord(JournalRecordView view);
}
