package io.epona.broker.replica;

import io.epona.journal.SegmentJournal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The files of an open journal, which are neither deleted nor recycled while another node copies them.
 *
 * @param release unpins them, and returns whether they stayed as they were
 * @param limiter makes the reads of a file on the journal's volume count as background I/O
 */
public record ResyncPinnedJournal(
        List<ResyncJournalFile> files, BooleanSupplier release, UnaryOperator<InputStream> limiter) {
    /** For files that share their volume with no commits. */
    public ResyncPinnedJournal(List<ResyncJournalFile> files, BooleanSupplier release) {
        this(files, release, UnaryOperator.identity());
    }

    static ResyncPinnedJournal of(Path directory, SegmentJournal journal) throws IOException {
        BooleanSupplier release = journal.pinSegments();
        try {
            return new ResyncPinnedJournal(
                    ResyncJournalFile.ofJournal(directory, journal.durablePosition()),
                    release,
                    journal.limiter()::limit);
        } catch (IOException | RuntimeException e) {
            release.getAsBoolean();
            throw e;
        }
    }
}
