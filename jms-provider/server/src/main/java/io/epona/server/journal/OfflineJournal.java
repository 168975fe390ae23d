package io.epona.server.journal;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.OfflineBatchDecoder;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.RaftTailReplay;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.files.FileStatus;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.tools.inspect.ToolPageFile;
import io.epona.tools.offline.ContinuedJournal;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The way in which every offline tool opens a data directory for reading. Confined to one thread.
 *
 * <p>A cluster confirms a message once the Raft log is synced, and syncs the journal later. After a power loss, a
 * node's last batches are therefore only in its Raft log. They are included, committed or not, since a node cannot know
 * which of them the others have confirmed.
 */
public final class OfflineJournal implements Closeable {
    /** A node whose journal does not grow for this long is stopped, or waits for a quorum. */
    private static final long APPLY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Path original;
    private ContinuedJournal continued;
    private String tailProblem = "";

    private OfflineJournal(Path original) {
        this.original = original;
    }

    /**
     * Changes and locks nothing, so the broker may be running. Blocks.
     *
     * @param directory a data directory, or its journal subdirectory
     * @param err is told if the Raft log adds to the journal, and of a {@link #problem}
     */
    public static OfflineJournal open(Path directory, PrintWriter err) throws IOException {
        OfflineJournal journal = new OfflineJournal(segmentsOf(directory));
        Path absolute = journal.original.toAbsolutePath().normalize();
        Path named = absolute.endsWith(DataDirectoryLayout.JOURNAL) ? absolute : absolute.toRealPath();
        if (named.endsWith(DataDirectoryLayout.JOURNAL) && ResyncJournalFile.isOfClusterNode(named.getParent())) {
            try {
                journal.addTail(named.getParent(), err);
            } catch (JournalOpenException e) {
                journal.tailProblem = e.getMessage();
            }
        }
        journal.problem().ifPresent(err::println);
        return journal;
    }

    static Path segmentsOf(Path directory) throws IOException {
        Path journal = directory.resolve(DataDirectoryLayout.JOURNAL);
        return FileStatus.isDirectory(journal) ? journal : directory;
    }

    private void addTail(Path data, PrintWriter err) throws IOException, JournalOpenException {
        Path cluster = data.resolve("cluster");
        NodeJournalEnd end = NodeJournalEnd.read(original);
        BatchId last = replay(cluster, end, (_, _, _, _, _) -> {});
        // A running node applies the tail itself. It is then read in place, where the tools can follow its compaction.
        while (!tailProblem.isEmpty() || end.head().batchId().compareTo(last) < 0) {
            LockSupport.parkNanos(APPLY_PAUSE_NS);
            LastCommittedJournalBatch before = end.head();
            end = NodeJournalEnd.read(original);
            if (end.head().equals(before)) {
                break;
            }
            tailProblem = "";
        }
        if (end.head().batchId().compareTo(last) < 0) {
            stage(cluster, end);
            err.println("the end of the log is only in the Raft log, and is included: directory=" + data
                    + " afterBatch=" + end.head().batchId() + " readThrough=" + continued.directory());
        }
        if (String.valueOf(data.getFileName()).startsWith(NodeDataDirectories.DIVERGED)) {
            // These files were set aside because the Raft log does not continue the journal.
            tailProblem = "";
        }
    }

    /** Returns the last batch. */
    private BatchId replay(Path cluster, NodeJournalEnd end, OfflineBatchDecoder.Output output) {
        OfflineBatchDecoder decoder = new OfflineBatchDecoder(end.head(), output);
        tailProblem = new RaftTailReplay(end.head(), decoder::apply).readOnly(cluster);
        return decoder.head().batchId();
    }

    /** Uses the first scratch directory that has room. */
    private void stage(Path cluster, NodeJournalEnd end) throws IOException {
        Exception failure = null;
        for (Path parent : ToolPageFile.directories()) {
            try {
                continued = new ContinuedJournal(parent, end.segment(), end.position());
                continued.link(original);
                replay(cluster, end, continued::append);
                continued.flush();
                return;
            } catch (IOException | UncheckedIOException e) {
                failure = failure == null ? e : failure;
                close();
            }
        }
        throw new IOException("cannot copy the end of the Raft log: cause=" + failure.getMessage(), failure);
    }

    /** The directory of the segments to read, until this is closed. */
    public Path segments() {
        return continued == null ? original : continued.directory();
    }

    ReadOnlyJournalInspector inspect() throws IOException, JournalOpenException {
        return ReadOnlyJournalInspector.open(segments());
    }

    /** Present if the end of the log may be missing. */
    Optional<String> problem() {
        return tailProblem.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the Raft log cannot be read to its end, so confirmed messages may be missing; use another"
                                + " node's directory: directory=" + original + " cause=" + tailProblem);
    }

    @Override
    public void close() throws IOException {
        if (continued != null) {
            continued.close();
            continued = null;
        }
    }
}
