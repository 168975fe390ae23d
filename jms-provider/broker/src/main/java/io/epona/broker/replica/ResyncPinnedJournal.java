package io.epona.broker.replica;

import io.epona.journal.SegmentJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The files of an open journal, which are neither deleted nor recycled while another node copies them.
 *
 * @param release unpins them, and returns whether they stayed as they were
 */
public record ResyncPinnedJournal(List<ResyncJournalFile> files, BooleanSupplier release) {
    static ResyncPinnedJournal of(Path directory, SegmentJournal journal) throws IOException {
        BooleanSupplier release = journal.pinSegments();
        try {
            return new ResyncPinnedJournal(ResyncJournalFile.ofJournal(directory, journal.durablePosition()), release);
        } catch (IOException | RuntimeException e) {
            release.getAsBoolean();
            throw e;
        }
    }
}
