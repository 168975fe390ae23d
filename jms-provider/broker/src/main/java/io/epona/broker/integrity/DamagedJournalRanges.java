package io.epona.broker.integrity;

import io.epona.broker.store.PendingCorruptionReports;
import io.epona.broker.store.VerifyingJournalCursor;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import java.util.Map;
import java.util.TreeMap;

/** The ranges of the log that are known to be damaged. Each is logged and counted once per run. Event loop only. */
final class DamagedJournalRanges {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DamagedJournalRanges.class);

    private final Journal journal;
    private final PendingCorruptionReports reports;
    private final Runnable onNew;
    private final TreeMap<Long, Range> byStart = new TreeMap<>();

    /** @param isOfDisk whether the bytes changed after they were written rather than before */
    record Range(long end, boolean isOfDisk) {}

    DamagedJournalRanges(Journal journal, PendingCorruptionReports reports, Runnable onNew) {
        this.journal = journal;
        this.reports = reports;
        this.onNew = onNew;
    }

    /** The known range that contains a position, or null. */
    Range at(long position) {
        Map.Entry<Long, Range> before = byStart.floorEntry(position);
        return before != null && position < before.getValue().end() ? before.getValue() : null;
    }

    /** Rereads the record at a position and notes the extent of any damage. Returns whether the damage is new. */
    boolean examine(long position) {
        byStart.headMap(journal.oldestPosition()).clear();
        if (position < journal.oldestPosition() || at(position) != null) {
            return false;
        }
        VerifyingJournalCursor cursor = new VerifyingJournalCursor(journal.cursor(position, position + 1));
        VerifyingJournalCursor.StepResult found = cursor.next();
        if (!found.isDamage()) {
            return false;
        }
        boolean isOfDisk = found == VerifyingJournalCursor.StepResult.DAMAGED_RECORD;
        byStart.put(position, new Range(cursor.position(), isOfDisk));
        reports.countDamagedRecord();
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
