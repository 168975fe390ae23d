package io.epona.cluster.files;

import io.epona.broker.replica.ResyncPinnedJournal;
import java.io.InputStream;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Files of a node that stay in place while another node copies them.
 *
 * @param logEnd how far they reach in the Raft log
 * @param release unpins them, and returns whether they stayed as they were. Any thread, once
 */
public record ResyncPinnedFiles(List<ResyncedNodeFile> files, long logEnd, BooleanSupplier release) {
    public static ResyncPinnedFiles of(ResyncPinnedJournal journal) {
        return new ResyncPinnedFiles(
                journal.files().stream()
                        .map(file -> ResyncedNodeFile.of("journal", file.path(), file.length()))
                        .toList(),
                0,
                journal.release());
    }

    /** The same files, read through a {@linkplain ResyncPinnedJournal#limiter limiter}. */
    public ResyncPinnedFiles limitedBy(UnaryOperator<InputStream> limiter) {
        return new ResyncPinnedFiles(
                files.stream()
                        .map(file -> new ResyncedNodeFile(
                                file.name(),
                                file.length(),
                                () -> limiter.apply(file.source().open())))
                        .toList(),
                logEnd,
                release);
    }

    /** Both, with this one's end of the log. */
    public ResyncPinnedFiles and(ResyncPinnedFiles other) {
        return new ResyncPinnedFiles(
                Stream.concat(files.stream(), other.files.stream()).toList(),
                logEnd,
                () -> release.getAsBoolean() & other.release.getAsBoolean());
    }
}
