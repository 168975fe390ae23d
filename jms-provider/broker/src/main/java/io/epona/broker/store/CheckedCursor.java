package io.epona.broker.store;

import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.RecordView;

/** Walks the log and checks both the records' and the messages' checksums. Steps over damage instead of throwing. */
public final class CheckedCursor {
    private final JournalCursor cursor;
    private final RecordView record = new RecordView();
    private final MessageRecord message = new MessageRecord();
    private long start;

    /** What a step has passed. */
    public enum Found {
        /** Nothing: the cursor is at its limit. */
        END,
        MESSAGE,
        /** An intact record without a message. */
        OTHER,
        /** Bytes that are no intact record, up to the next one that is. */
        DAMAGED_RECORD,
        /** An intact record whose message was damaged before it was written. */
        DAMAGED_MESSAGE;

        /** Whether it is damage of either kind. */
        public boolean isDamage() {
            return this == DAMAGED_RECORD || this == DAMAGED_MESSAGE;
        }
    }

    public CheckedCursor(JournalCursor cursor) {
        this.cursor = cursor;
    }

    /**
     * Passes the next record, or damaged stretch.
     *
     * @throws JournalFailedException if the file cannot be read at all
     */
    public Found next() {
        try {
            if (!cursor.next(record)) {
                return Found.END;
            }
        } catch (JournalFailedException e) {
            if (!e.isDamage()) {
                throw e;
            }
            start = cursor.position();
            cursor.skipDamage();
            return Found.DAMAGED_RECORD;
        }
        start = record.position();
        if (!message.wrap(record)) {
            return Found.OTHER;
        }
        return message.stored().isIntact() ? Found.MESSAGE : Found.DAMAGED_MESSAGE;
    }

    /** After {@link Found#MESSAGE}: its record, valid until the next step. */
    public MessageRecord message() {
        return message;
    }

    /** Where what the last step has passed begins. */
    public long start() {
        return start;
    }

    /** Where it ends, and the next step begins. */
    public long position() {
        return cursor.position();
    }
}
