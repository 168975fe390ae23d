package io.epona.broker.recovery.compaction;

/** Saves the retained messages of a segment that compaction is about to drop. Event loop only. */
public interface HistoryArchiver {
    /** Whether any destination has retention, or still has retained messages. */
    boolean isInUse();

    /** The position before which {@link #retainedLength} accounts for all retained messages. */
    long countedPosition();

    /** The size of all retained messages. */
    long retainedLength();

    /** Whether dropping the oldest segment may require copying retained messages. */
    boolean isOldestRetained();

    /**
     * Performs one step of saving the oldest segment's retained messages.
     *
     * @param appendLimit the step ends once the log has grown to this position
     * @param copiedLength how much compaction has copied for this segment so far
     * @param isDiskFilling whether the oldest history must give way to new messages
     * @param onCold is called if the step stops for a read, for which the caller must park
     * @return whether the segment may be dropped in this duty cycle
     * @throws io.epona.journal.JournalFailedException if the log cannot be read
     */
    boolean archiveOldest(long appendLimit, long copiedLength, boolean isDiskFilling, Runnable onCold);

    /** Whether too little of the log is garbage for compaction alone to make room on the disk. */
    boolean isHistoryInTheWay();
}
