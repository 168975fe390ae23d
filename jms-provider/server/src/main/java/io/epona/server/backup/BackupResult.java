package io.epona.server.backup;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.tools.backup.BackupSummary;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The output of {@code epona backup} and {@code epona restore}, for a broker or one shard.
 *
 * @param findings inconsistencies in the broker's data
 */
record BackupResult(@Inline Figures figures, List<String> findings) implements Row {
    /**
     * The columns that the text output has too.
     *
     * @param shard null unless the output lists several shards
     * @param work {@link Copied} or {@link Restored}; null if the backup was only verified
     */
    record Figures(
            @Column(omit = IF_NULL) Integer shard,
            String origin,
            String time,
            long messages,
            long bytes,
            @Inline Row work)
            implements Row {}

    record Copied(long copiedBytes) implements Row {}

    /** @param shard null unless the backup has shards */
    record Restored(
            String directory, @Column(omit = IF_NULL) Integer shard) implements Row {}

    /** The output for all shards. */
    record Shards(List<BackupResult> shards) implements Row {}

    /** The JSON output of a command that failed. */
    record Failure(String error) implements Row {}

    static BackupResult of(Integer shard, BackupSummary summary, Row work) {
        return new BackupResult(
                new Figures(
                        shard,
                        summary.origin(),
                        summary.time().toString(),
                        summary.messageCount(),
                        summary.length(),
                        work),
                summary.findings());
    }

    /** Unlike in other commands' output, values are not quoted. */
    String line(String outcome) {
        return figures.toMap().entrySet().stream()
                .map(column -> column.getKey() + "=" + column.getValue())
                .collect(Collectors.joining(" ", outcome + ": ", ""));
    }
}
