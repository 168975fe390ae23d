package io.epona.broker.recovery.compaction;

import io.epona.journal.Journal;

/** How long the log may be, compared with the data that compaction has to keep. Event loop only. */
public final class LogLengthLimit {
    /** The log may grow to this multiple of that data. */
    public static final int FACTOR = 2;

    /** The default while the disk has ample room. A standing backlog then adds a quarter to the traffic's writes. */
    public static final int DEFAULT_AMPLE_FACTOR = 5;

    /** The extra spares are made from this multiple on, so that they are ready when the log reaches {@link #FACTOR}. */
    private static final double SPARES_FACTOR = 1.5;

    private final Journal journal;
    private int ampleFactor = DEFAULT_AMPLE_FACTOR;

    /** Where the copies of the segment begin that compaction has copied last. */
    private long copiesPosition;

    private boolean needsExtraSpares;

    LogLengthLimit(Journal journal) {
        this.journal = journal;
    }

    void setAmpleFactor(int factor) {
        ampleFactor = factor;
    }

    /** Called when compaction starts on a segment that it must copy. */
    void onCopy() {
        copiesPosition = journal.appendPosition();
    }

    /**
     * Whether the oldest segment precedes a standing backlog. The log will then reach its limit again, so with ample
     * room even garbage waits for that. Each new segment recycles an old one, instead of being zero-filled first.
     */
    boolean isOldestBeforeCopies() {
        return journal.oldestEndPosition() <= copiesPosition;
    }

    /**
     * Returns whether a log of this size is too long. It may outgrow a disk of the recommended size only while the
     * journal has {@linkplain Journal#keepExtraSpares extra spares}.
     *
     * @param keptLength the size of all that compaction has to keep
     * @param isAmple whether the disk has ample room
     */
    boolean check(long length, long keptLength, boolean isAmple) {
        // Once a quota has ended the ample room, compaction needs the spares until the log is short again.
        needsExtraSpares =
                (isAmple || needsExtraSpares) && length > SPARES_FACTOR * keptLength + journal.segmentLength();
        boolean hasSpares = journal.keepExtraSpares(needsExtraSpares);
        return length > (isAmple && hasSpares ? ampleFactor : FACTOR) * keptLength;
    }
}
