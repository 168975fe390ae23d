package io.epona.broker.replica;

import io.epona.journal.SegmentJournal;

/**
 * Makes a follower's segments end shortly before the leader's. A follower can drop a segment only when the leader has dropped all
 * of its records. One that ends even slightly later would wait for the leader's next segment, too long to be discarded without
 * an fsync. The leader's positions are not replicated, but its drops are a segment apart, so one segment that is finished early
 * aligns all that follow. Confined to the journal's owner.
 */
final class FollowerSegmentAlignment {
    /** Segments should end one part in this many before a drop, whose position is only known to the nearest indexed batch. */
    private static final int MARGIN_DIVISOR = 8;

    /** They count as aligned if a drop leaves no more than one part in this many of a segment behind. */
    private static final int TOLERANCE_DIVISOR = 3;

    /** Limits the wasted space if drops are irregular, as with very large messages. */
    private static final int MIN_SEGMENTS_BETWEEN = 16;

    private static final long NEVER = Long.MAX_VALUE;

    private final SegmentJournal journal;
    private long finishPosition = NEVER;
    private long allowedPosition;

    FollowerSegmentAlignment(SegmentJournal journal) {
        this.journal = journal;
    }

    /** The leader has dropped the log before a position of this journal, and this journal the segments before it. */
    void onDropped(long position) {
        int length = journal.segmentLength();
        boolean isAligned = position - journal.oldestPosition() <= length / TOLERANCE_DIVISOR;
        boolean hasBacklog = journal.appendPosition() - position > length / 2;
        finishPosition = isAligned || hasBacklog || position < allowedPosition
                ? NEVER
                : position + length - length / MARGIN_DIVISOR;
    }

    /** Called before a batch is appended. */
    void beforeBatch() {
        if (journal.appendPosition() >= finishPosition) {
            finishPosition = NEVER;
            if (journal.tryFinishSegment()) {
                allowedPosition = journal.appendPosition() + (long) MIN_SEGMENTS_BETWEEN * journal.segmentLength();
            }
        }
    }
}
