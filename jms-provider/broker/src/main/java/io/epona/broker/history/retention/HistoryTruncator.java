package io.epona.broker.history.retention;

import io.epona.broker.message.MessageAges;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.journal.Journal;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Decides which history is dropped with a segment: what has expired and, if the disk is filling up, more. */
final class HistoryTruncator {
    /** If this fraction of the log is neither live nor retained, compaction alone makes room on the disk. */
    private static final int GARBAGE_DIVISOR = 3;

    /** History below this fraction of a segment is not worth dropping early. */
    private static final int SMALL_DIVISOR = 4;

    private final Journal journal;
    private final HistoryArchive archive;
    private final MessageAges ages;

    HistoryTruncator(Journal journal, HistoryArchive archive, MessageAges ages) {
        this.ages = ages;
        this.journal = journal;
        this.archive = archive;
    }

    /**
     * Journals the new starts. Later messages keep their place in the log, so a policy that is extended meanwhile still
     * applies to them.
     *
     * @param last the highest message number that is dropped with the segment
     * @param retainedLength the size of all retained messages
     */
    void truncate(long last, long nowMs, long retainedLength, boolean isDiskFilling) {
        boolean isShortened = isDiskFilling && isHistoryInTheWay(retainedLength);
        long average = retainedLength / archive.all().size();
        IntArrayList destinations = new IntArrayList();
        LongArrayList starts = new LongArrayList();
        for (RetainedDestination each : archive.all()) {
            long expired = each.expiredUpTo(nowMs, ages);
            long length = each.retainedLengthAfter(expired);
            if (isShortened && length >= average) {
                // The larger destinations share the loss of about one segment.
                long share = (long) Math.ceil((double) length / retainedLength * journal.segmentLength());
                long shortened = each.sizes().numberAfterBytes(expired, share);
                expired = shortened > expired ? shortened : Math.max(expired, each.archivedUpTo());
            }
            long start = each.retention().isAny() ? each.startWithout(Math.min(expired, last)) : HistoryArchive.REMOVED;
            if (start > each.start() || start == HistoryArchive.REMOVED) {
                destinations.addInt(each.number());
                starts.addLong(start);
            }
        }
        archive.truncate(destinations, starts);
    }

    boolean isHistoryInTheWay(long retainedLength) {
        long garbage = journal.logLength() - journal.liveLength() - retainedLength;
        return retainedLength > journal.segmentLength() / SMALL_DIVISOR
                && garbage < journal.logLength() / GARBAGE_DIVISOR;
    }
}
