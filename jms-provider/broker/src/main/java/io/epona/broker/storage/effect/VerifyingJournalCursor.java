package io.epona.broker.storage.effect;

import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;

/** Scans the log and verifies both record and message checksums. Skips damage instead of throwing. */
public final class VerifyingJournalCursor {
    private final JournalCursor cursor;
    private final JournalRecordView record = new JournalRecordView();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final HistoryRunRecord run = new HistoryRunRecord();
    private long start;

    /** The result of one step. */
    public enum StepResult {
        /** The cursor has reached its limit. */
        END,
        MESSAGE,
        /** An intact record without a message. */
        OTHER,
        /** Damaged bytes, up to the next intact record. */
        DAMAGED_RECORD,
        /** An intact record with a message that was damaged before it was written. */
        DAMAGED_MESSAGE;

        public boolean isDamage() {
            return this == DAMAGED_RECORD || this == DAMAGED_MESSAGE;
        }
    }

    public VerifyingJournalCursor(JournalCursor cursor) {
        this.cursor = cursor;
    }

    /** See {@link JournalCursor#fetch}. */
    public boolean fetch() {
        return cursor.fetch();
    }

    /**
     * Advances over the next record or damaged range.
     *
     * @throws JournalFailedException if the file cannot be read at all
     */
    public StepResult next() {
        try {
            if (!cursor.next(record)) {
                return StepResult.END;
            }
        } catch (JournalFailedException e) {
            if (!e.isDamage()) {
                throw e;
            }
            start = cursor.position();
            cursor.skipDamage();
            return StepResult.DAMAGED_RECORD;
        }
        start = record.position();
        if (!message.wrap(record)) {
            return run.wrap(record) && !run.isIntact() ? StepResult.DAMAGED_MESSAGE : StepResult.OTHER;
        }
        return message.areAllIntact() ? StepResult.MESSAGE : StepResult.DAMAGED_MESSAGE;
    }

    /** The record after {@link StepResult#MESSAGE}; valid until the next step. */
    public JournalMessageRecord message() {
        return message;
    }

    /** The bytes of that record. */
    public JournalRecordView record() {
        return record;
    }

    /** The start position of the last record or damaged range. */
    public long start() {
        return start;
    }

    /** The end position of the last record or damaged range, where the next step starts. */
    public long position() {
        return cursor.position();
    }
}
