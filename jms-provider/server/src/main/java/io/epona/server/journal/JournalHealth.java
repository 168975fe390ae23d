package io.epona.server.journal;

import io.epona.journal.JournalCheckpoint;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalSegment;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.inspect.OfflineConsistencyCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;

/**
 * A summary of a journal's state.
 *
 * @param length the total size of its segments
 * @param neededLength the bytes that live messages occupy
 * @param messages the number of live messages
 * @param damageCount the number of damaged regions, including a damaged checkpoint
 * @param lastWritten the timestamp of the last record, or Unix time 0 if there is none
 */
public record JournalHealth(long length, long neededLength, long messages, int damageCount, Instant lastWritten) {
    /**
     * Reads the whole journal, which may be in use.
     *
     * @param err receives a progress line every second
     */
    public static JournalHealth of(Path directory, PrintWriter err) throws IOException, JournalOpenException {
        try (OfflineJournal journal = OfflineJournal.open(directory, err)) {
            return read(journal, err);
        }
    }

    private static JournalHealth read(OfflineJournal journal, PrintWriter err)
            throws IOException, JournalOpenException {
        ReadOnlyJournalInspector inspection = journal.inspect();
        JournalScanProgress progress = new JournalScanProgress(err, inspection);
        JournalStatistics statistics =
                new IntactJournalGroupReader(inspection).read(() -> new JournalStatistics(progress));
        long neededLength;
        long messages;
        // Before the audit, since the heap need not hold the backlog twice.
        try (statistics) {
            neededLength = statistics.content().liveLength();
            messages = statistics.content().liveCount();
        }
        boolean isCheckpointDamaged =
                inspection.checkpoint().map(JournalCheckpoint::isDamaged).orElse(false);
        int damageCount = statistics.damageCount() > 0
                ? statistics.damageCount()
                : OfflineConsistencyCheck.of(journal.segments()).damageCount();
        return new JournalHealth(
                inspection.segments().stream().mapToLong(JournalSegment::length).sum(),
                neededLength,
                messages,
                damageCount + (isCheckpointDamaged ? 1 : 0),
                Instant.ofEpochMilli(Math.max(0, statistics.lastMs())));
    }
}
