package io.epona.broker.recovery.integrity;

import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.effect.VerifyingJournalCursor;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ranges of the log that are known to be damaged. Each is logged and counted once per incarnation. Event loop only.
 */
final class DamagedJournalRanges {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DamagedJournalRanges.class);

    private final Journal journal;
    private final PendingCorruptionReports reports;
    private final Runnable onNew;
    private final TreeMap<Long, Long> endByStart = new TreeMap<>();

    /** The damaged records that queues refer to, and whether the quarantine has their raw bytes. */
    private final TreeMap<Long, Boolean> records = new TreeMap<>();

    DamagedJournalRanges(Journal journal, PendingCorruptionReports reports, Runnable onNew) {
        this.journal = journal;
        this.reports = reports;
        this.onNew = onNew;
    }

    /** Whether a position lies in a known range. */
    boolean contains(long position) {
        Map.Entry<Long, Long> before = endByStart.floorEntry(position);
        return before != null && position < before.getValue();
    }

    /** Whether any position from the lowest to the highest may lie in a known range. */
    boolean overlaps(long lowest, long highest) {
        Long start = endByStart.ceilingKey(lowest);
        return contains(lowest) || start != null && start <= highest;
    }

    /** Notes that a record starts at a position in a range. */
    void noteRecord(long position) {
        records.putIfAbsent(position, false);
    }

    /**
     * The size of a damaged record, whose own length cannot be trusted: it extends to the next known one.
     *
     * @return 0 after the first call for a record, so that a batch is not kept once for each of its messages
     */
    long takeRecordLength(long position) {
        if (!contains(position) || Boolean.TRUE.equals(records.put(position, true))) {
            return 0;
        }
        Long next = records.higherKey(position);
        long end = endByStart.floorEntry(position).getValue();
        return (next == null ? end : Math.min(next, end)) - position;
    }

    /** Rereads the record at a position and notes the extent of any damage. Returns whether the damage is new. */
    boolean examine(long position) {
        endByStart.headMap(journal.oldestPosition()).clear();
        records.headMap(journal.oldestPosition()).clear();
        if (position < journal.oldestPosition() || contains(position)) {
            return false;
        }
        VerifyingJournalCursor cursor = new VerifyingJournalCursor(journal.fileCursor(position, position + 1));
        VerifyingJournalCursor.StepResult found = cursor.next();
        if (!found.isDamage()) {
            return false;
        }
        boolean isOfDisk = found == VerifyingJournalCursor.StepResult.DAMAGED_RECORD;
        endByStart.put(position, cursor.position());
        reports.countDamagedRecord(position);
        JournalSegment segment = journal.segment(position);
        LOGGER.error(
                "journal is damaged: checksum={} file={} offset={} length={} position={}",
                isOfDisk ? "record" : "message",
                segment.file(),
                position - segment.basePosition(),
                cursor.position() - position,
                position);
        onNew.run();
        return true;
    }
}
