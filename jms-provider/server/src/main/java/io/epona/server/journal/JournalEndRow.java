package io.epona.server.journal;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.journal.JournalEndState;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.server.text.KeyValueFormat;
import java.util.Optional;

/** The end of the log, as all journal tools print it. */
record JournalEndRow(
        String file,
        long offset,
        long position,
        @Column("closed") boolean isClosed,
        long tornLength,
        int unusedSegments,
        @Column(omit = IF_NULL) String headlessFile)
        implements Row {
    static JournalEndRow of(JournalEndState end, ReadOnlyJournalInspector inspection) {
        return new JournalEndRow(
                end.file(),
                end.position() - inspection.segmentOf(end.position()).basePosition(),
                end.position(),
                end.isClosed(),
                end.tornLength(),
                end.unusedSegments(),
                inspection.headlessFile().orElse(null));
    }

    /** Describes the incomplete last write, if there is one. */
    Optional<String> tornTail() {
        return tornLength > 0 || unusedSegments > 0
                ? Optional.of(
                        "torn tail, not damage (left by a crash, or being written now): " + KeyValueFormat.of(this))
                : Optional.empty();
    }
}
