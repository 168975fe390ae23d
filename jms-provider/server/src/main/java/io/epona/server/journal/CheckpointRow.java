package io.epona.server.journal;

import io.epona.journal.JournalCheckpoint;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/** The checkpoint, as all journal tools print it. */
record CheckpointRow(
        @Column("usable") boolean isUsable,
        long length,
        long startPosition,
        long endPosition,
        long createdMs,
        @Column("outdated") boolean isOutdated,
        @Column("damaged") boolean isDamaged,
        String reason)
        implements Row {
    static CheckpointRow of(JournalCheckpoint checkpoint) {
        return new CheckpointRow(
                checkpoint.isUsable(),
                checkpoint.length(),
                checkpoint.startPosition(),
                checkpoint.endPosition(),
                checkpoint.createdMs(),
                checkpoint.isOutdated(),
                checkpoint.isDamaged(),
                checkpoint.defect());
    }

    String line() {
        if (isDamaged) {
            return "checkpoint is DAMAGED; no data is lost, but recovery replays the whole log: length=" + length
                    + " reason=\"" + reason + "\"";
        }
        String use = isOutdated ? "outdated" : "recovery starts there";
        return "checkpoint %,d bytes, started at position %d: %s".formatted(length, startPosition, use);
    }
}
