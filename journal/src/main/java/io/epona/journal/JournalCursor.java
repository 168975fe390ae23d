package io.epona.journal;

/**
 * Iterates in order over the records in a range of the log, skipping the journal's internal ones. Owner thread only.
 * Invalid once a segment that it has not passed is dropped.
 */
public interface JournalCursor {
    /**
     * Whether {@link #next} would return or throw without waiting for the disk. If not, starts to load the following
     * records, and the caller may {@linkplain JournalReads#park park}.
     */
    default boolean fetch() {
        return true;
    }

    /**
     * Advances to the next record.
     *
     * @param view is pointed at it; valid until the next call on this cursor or {@linkplain Journal#flush flush} of its
     *     journal
     * @return false if there is none before the limit
     * @throws JournalFailedException if the record is unreadable or damaged; the journal itself has not failed
     */
    boolean next(JournalRecordView view);

    /**
     * Skips the {@linkplain JournalFailedException#isDamage damage} that {@link #next} reported at {@link #position},
     * up to the next intact record or the end of the segment's records. That may be beyond the limit.
     */
    default void skipDamage() {
        throw new IllegalStateException("journal has no files that could be damaged: position=" + position());
    }

    /** The position at which the search for the next record starts. */
    long position();
}
