package io.epona.journal;

/** Receives each recovered record once and in order, on the thread that opens the journal. */
@FunctionalInterface
public interface RecordHandler {
    /** @param view one record; valid until this method returns */
    void onRecord(RecordView view);
}
