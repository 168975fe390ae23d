package io.epona.cluster.log;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.files.FileStatus;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.NodeStateFile;
import io.epona.shaded.io.aeron.cluster.RecordingLog;
import io.epona.shaded.io.aeron.cluster.client.ClusterException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a node's Raft log before Aeron opens it, and cuts a torn write. Aeron cannot be left to find the end: it
 * accepts a torn frame, whose log then wins every election, and it crashes on a last frame that crosses one of its
 * reads.
 *
 * <p>Every method throws {@link NodeResyncRequiredException} for damage to something that may have been committed. For
 * one thread.
 */
public final class RaftLogStartupRepair {
    private static final Logger LOGGER = LoggerFactory.getLogger(RaftLogStartupRepair.class);
    private static final AeronRecordingScanner.Visitor IGNORE = (_, _) -> {};
    private static final int TERM_ENTRY_LENGTH = 64;

    /** The vote file has no checksum, and Aeron writes an entry on every node for each term that an election skips. */
    private static final long MAX_SKIPPED_TERMS = 100_000;

    private final Path directory;
    private final AeronArchiveCatalog catalog;
    private final List<RecordingLog.Entry> entries;

    /** Null without a term, as is the log. */
    private final RecordingLog.Entry lastTerm;

    private final AeronArchiveRecording log;

    /**
     * The state from which Aeron starts.
     *
     * @param snapshots the positions of those that can be loaded, in ascending order
     * @param mtu that the log was created with, 0 if there is no log yet
     * @param segmentLength of its files, 0 if there is no log yet
     * @param committed how far the journal shows the log to be committed
     */
    public record Recovered(RaftLogExtent extent, List<Long> snapshots, int mtu, int segmentLength, long committed) {}

    /** Reads the catalog, the terms and the vote in a node's cluster directory. */
    public RaftLogStartupRepair(Path directory) throws IOException {
        this.directory = directory;
        entries = readEntries();
        lastTerm = checkTerms();
        catalog = new AeronArchiveCatalog(archive(directory));
        log = lastTerm == null
                ? null
                : catalog.find(lastTerm.recordingId)
                        .orElseThrow(() -> damage("catalog lacks the Raft log: recording=" + lastTerm.recordingId));
        long vote = RaftVoteFile.read(directory);
        boolean isVoteMissing =
                lastTerm != null && !FileStatus.exists(agreement(directory).resolve(NodeStateFile.FILENAME));
        if (isVoteMissing || vote < RaftVoteFile.NONE || vote - lastTermId() > MAX_SKIPPED_TERMS) {
            throw damage("vote file is damaged or missing: term=" + vote + " lastTerm=" + lastTermId());
        }
    }

    /** Where the consensus module keeps terms and vote. */
    public static Path agreement(Path directory) {
        return directory.resolve("agreement");
    }

    /** Where the archive keeps its catalog and recordings. */
    public static Path archive(Path directory) {
        return directory.resolve("archive");
    }

    /** The files that Aeron changes in place, so that a copy must take them at one moment. */
    public static List<Path> indexFiles(Path directory) {
        return List.of(
                agreement(directory).resolve(RecordingLog.RECORDING_LOG_FILE_NAME),
                agreement(directory).resolve(NodeStateFile.FILENAME),
                archive(directory).resolve(AeronArchiveCatalog.FILE_NAME));
    }

    /** The lengths of the finished recordings by their ids. Their files are longer, and sparse. */
    public static Map<Long, Long> closedLengths(Path directory) throws IOException {
        return new AeronArchiveCatalog(archive(directory))
                .recordings().stream()
                        .filter(recording -> recording.stop() != AeronArchiveRecording.OPEN)
                        .collect(Collectors.toMap(AeronArchiveRecording::id, AeronArchiveRecording::stop));
    }

    /** A recording keeps the length of files that it was created with, whatever is configured now. */
    public static int segmentLength(Path directory, long recording) throws IOException {
        return new AeronArchiveCatalog(archive(directory))
                .find(recording)
                .orElseThrow(() -> damage("catalog lacks the Raft log: recording=" + recording))
                .layout()
                .segmentLength();
    }

    /** Erases a stopped recording's files from a position on. Returns when that is durable. */
    public static void cut(Path directory, long recording, long position) throws IOException {
        new AeronArchiveCatalog(archive(directory))
                .find(recording)
                .orElseThrow(() -> new IOException("catalog lacks the Raft log: recording=" + recording))
                .cutAt(position);
    }

    /** Where the log began when this was created. */
    public long start() {
        return log == null ? 0 : log.start();
    }

    private static NodeResyncRequiredException damage(String message) {
        return new NodeResyncRequiredException(NodeResyncReason.RAFT_STATE_LOST, message);
    }

    private List<RecordingLog.Entry> readEntries() throws IOException {
        Path file = agreement(directory).resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
        if (!FileStatus.exists(file)) {
            return List.of();
        } else if (Files.size(file) % TERM_ENTRY_LENGTH != 0) {
            throw damage("list of terms ends within an entry: file=" + file);
        }
        try (RecordingLog terms = new RecordingLog(agreement(directory).toFile(), false)) {
            return terms.entries().stream().filter(entry -> entry.isValid).toList();
        } catch (RuntimeException e) {
            throw damagedTerms(e);
        }
    }

    /** @throws FileSystemException if the list cannot be opened, as on a read-only file system; that is no damage */
    private static NodeResyncRequiredException damagedTerms(RuntimeException cause) throws FileSystemException {
        if (cause.getCause() instanceof FileSystemException unopened) {
            throw unopened;
        }
        return new NodeResyncRequiredException(
                NodeResyncReason.RAFT_STATE_LOST, "list of terms is damaged: cause=" + cause, cause);
    }

    /** The list has no checksums, but Aeron leaves no term out. Returns the last one. */
    private RecordingLog.Entry checkTerms() {
        RecordingLog.Entry last = null;
        for (RecordingLog.Entry entry : entries) {
            boolean isNext = entry.type == RecordingLog.ENTRY_TYPE_TERM
                    && entry.leadershipTermId == (last == null ? 0 : last.leadershipTermId + 1)
                    && entry.termBaseLogPosition >= 0;
            if (isNext) {
                last = entry;
            } else if (entry.type != RecordingLog.ENTRY_TYPE_SNAPSHOT || last == null) {
                throw damage("list of terms is damaged: entry=" + entry.entryIndex);
            }
        }
        return last;
    }

    /** -1 if the log has none. */
    public long lastTermId() {
        return lastTerm == null ? -1 : lastTerm.leadershipTermId;
    }

    /** The positions of the snapshots that are complete and undamaged, and that the log still reaches. */
    private NavigableSet<Long> usableSnapshots() throws IOException {
        Map<Long, Integer> parts = new HashMap<>();
        for (RecordingLog.Entry entry : entries) {
            Optional<AeronArchiveRecording> part = catalog.find(entry.recordingId)
                    .filter(found -> entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT && found.id() != log.id());
            if (part.isPresent() && entry.logPosition >= log.start() && isComplete(part.get())) {
                parts.merge(entry.logPosition, 1, Integer::sum);
            }
        }
        // One of the consensus module, and one of the service.
        parts.values().removeIf(count -> count < 2);
        return new TreeSet<>(parts.keySet());
    }

    private static boolean isComplete(AeronArchiveRecording snapshot) throws IOException {
        return snapshot.stop() > 0
                && new AeronRecordingScanner(snapshot).run(0, snapshot.stop(), IGNORE) == snapshot.stop();
    }

    /** Finds the end of the log. Changes nothing. */
    public RaftLogExtent inspect() throws IOException {
        NavigableSet<Long> snapshots = log == null ? new TreeSet<>() : usableSnapshots();
        return log == null ? RaftLogExtent.EMPTY : scan(snapshots.isEmpty() ? log.start() : snapshots.last(), 0);
    }

    /** Checks all of a copy that was just made. Changes nothing. */
    public RaftLogExtent verify() throws IOException {
        if (log != null && log.start() > 0 && usableSnapshots().isEmpty()) {
            throw damage("no snapshot can be loaded");
        }
        return log == null ? RaftLogExtent.EMPTY : scan(log.start(), 0);
    }

    /** @param committed a position that the log is known to have reached */
    private RaftLogExtent scan(long from, long committed) throws IOException {
        AeronRecordingScanner scan = new AeronRecordingScanner(log);
        boolean isOpen = log.stop() == AeronArchiveRecording.OPEN;
        long end = scan.run(from, isOpen ? Long.MAX_VALUE : log.stop(), IGNORE);
        // After a truncation a term ends before its base.
        long termBase = lastTerm.logPosition < 0
                ? lastTerm.termBaseLogPosition
                : Math.min(lastTerm.termBaseLogPosition, lastTerm.logPosition);
        long synced = Math.max(Math.max(committed, termBase), log.stop());
        if (end < synced || (isOpen ? !scan.isTornAt(end) : end != log.stop())) {
            throw damage("Raft log is damaged: position=" + end + " knownEnd=" + synced + " file="
                    + log.segment(log.segmentBase(end)));
        }
        return new RaftLogExtent(lastTermId(), log.start(), end);
    }

    /**
     * Makes the files fit for Aeron to start from, at a snapshot that the journal reaches. Writes again what a
     * failed fsync may have left only in the page cache: the terms, the end of the log, the catalog and the vote.
     *
     * @param lastBatch in the journal
     * @param journalEnd how far the journal reaches in the log
     */
    public Recovered recover(BatchId lastBatch, long journalEnd) throws IOException {
        if (lastBatch.term() > lastTermId() || log == null && journalEnd > 0) {
            throw damage("Raft log lacks a term that the journal has: term=" + lastBatch.term() + " lastTerm="
                    + lastTermId());
        }
        Recovered recovered = new Recovered(RaftLogExtent.EMPTY, List.of(), 0, 0, 0);
        Files.deleteIfExists(archive(directory).resolve(RaftLogFileSupply.SPARE_FILE));
        if (log != null) {
            NavigableSet<Long> snapshots = usableSnapshots().headSet(journalEnd, true);
            if (snapshots.isEmpty() && log.start() > 0) {
                throw new NodeResyncRequiredException(
                        NodeResyncReason.LEFT_BEHIND,
                        "no snapshot connects the journal with the Raft log: journalEnd=" + journalEnd + " logStart="
                                + log.start());
            }
            long from = snapshots.isEmpty() ? 0 : snapshots.last();
            recovered = new Recovered(
                    scan(from, journalEnd),
                    List.copyOf(snapshots),
                    log.layout().mtu(),
                    log.layout().segmentLength(),
                    journalEnd);
            invalidateSnapshotsAfter(from);
            DurableFileOperations.rewrite(
                    agreement(directory).resolve(RecordingLog.RECORDING_LOG_FILE_NAME), 0, Long.MAX_VALUE);
            log.deletePurged();
            log.cutAt(recovered.extent().end());
            rewriteLastWrite(from, recovered.extent().end());
        }
        long end = recovered.extent().end();
        // Any other open recording is a snapshot that was never finished.
        catalog.repair(recording -> recording == log ? end : recording.start());
        RaftVoteFile.raise(directory, RaftVoteFile.NONE);
        // The rest of that file is sparse.
        DurableFileOperations.rewrite(agreement(directory).resolve(NodeStateFile.FILENAME), 0, DiskFile.PAGE_LENGTH);
        return recovered;
    }

    private void invalidateSnapshotsAfter(long position) throws IOException {
        try (RecordingLog terms = new RecordingLog(agreement(directory).toFile(), false)) {
            RecordingLog.Entry latest = terms.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            while (latest != null && latest.logPosition != position && terms.invalidateLatestSnapshot()) {
                LOGGER.info("snapshot is not used: position={} replayFrom={}", latest.logPosition, position);
                latest = terms.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            }
        } catch (ClusterException e) {
            throw damagedTerms(e);
        }
    }

    /**
     * Makes the archive's last write durable, which is the only one that an fsync may not have covered. The node is
     * about to acknowledge it.
     *
     * @param from where the scan of the log began
     */
    private void rewriteLastWrite(long from, long end) throws IOException {
        if (end == from) {
            return;
        }
        long base = log.segmentBase(end - 1);
        long start = new AeronRecordingScanner(log).lastWriteStart(from, end);
        DurableFileOperations.rewrite(log.segment(base), start - base, end - base);
        // The kernel may have evicted an unwritten page since the scan. Only now does the cache match the disk.
        if (new AeronRecordingScanner(log).run(Math.max(from, base), end, IGNORE) != end) {
            throw new IOException("unsynced entries were lost while the Raft log was recovered: end=" + end);
        }
    }

    /**
     * Checks the log of a running node up to a committed position.
     *
     * @param onProgress is given the length of each frame
     * @return where the valid frames end
     */
    public long scrub(long limit, IntConsumer onProgress) throws IOException {
        return log == null
                ? limit
                : new AeronRecordingScanner(log)
                        .run(log.start(), limit, (frame, _) -> onProgress.accept(frame.frameLength()));
    }

    /**
     * Whether the log of a running node proves that none of its entries ends at a position. A log that is purged or
     * damaged there proves nothing.
     *
     * @param knownEnd a position that the log has reached
     */
    public boolean lacksEntryEndingAt(long position, long knownEnd) throws IOException {
        if (log == null || position <= log.start()) {
            return false;
        }
        long end = new AeronRecordingScanner(log)
                .run(Math.max(log.start(), log.segmentBase(position - 1)), position, IGNORE);
        return end > position || end < position && end >= knownEnd;
    }

    /**
     * Whether the log agrees with the end of a journal. It does not if it was truncated below that, and continued by a
     * later leader. This reads the entries, since the list of terms may let an empty term begin too early.
     */
    public boolean continues(BatchId lastBatch, long journalEnd) throws IOException {
        if (log == null || lastBatch.term() > lastTermId() || journalEnd < log.start()) {
            return log == null && lastBatch.term() < 0;
        }
        long from = entries.stream()
                .filter(entry ->
                        entry.type == RecordingLog.ENTRY_TYPE_TERM && entry.leadershipTermId >= lastBatch.term())
                .mapToLong(entry -> entry.termBaseLogPosition)
                .reduce(journalEnd, Math::min);
        LastTerm found = new LastTerm();
        return new AeronRecordingScanner(log)
                                .run(Math.max(from, log.start()), journalEnd, new RaftEntryDecoder(found)::onFrame)
                        == journalEnd
                && found.term <= lastBatch.term();
    }

    private static final class LastTerm implements RaftEntryDecoder.Handler {
        private long term = -1;

        @Override
        public void onTerm(long next) {
            term = next;
        }

        @Override
        public void onProposal(DirectBuffer buffer, int offset, int length, long position) {
            // Only the terms matter.
        }
    }

    /** Reads the entries from a position on as far as they are valid, committed or not. */
    public void replay(long from, RaftEntryDecoder.Handler handler) throws IOException {
        if (log != null && from >= log.start()) {
            long limit = log.stop() == AeronArchiveRecording.OPEN ? Long.MAX_VALUE : log.stop();
            new AeronRecordingScanner(log).run(from, limit, new RaftEntryDecoder(handler)::onFrame);
        }
    }
}
