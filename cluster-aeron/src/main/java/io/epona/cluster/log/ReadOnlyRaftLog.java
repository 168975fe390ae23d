package io.epona.cluster.log;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.files.FileStatus;
import io.epona.shaded.io.aeron.cluster.RecordingLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Reads the entries of a Raft log on a disk that may be mounted read-only, in a JVM without flags. Aeron's classes for
 * the terms and the vote allow neither, so those files are not checked.
 */
public final class ReadOnlyRaftLog {
    private ReadOnlyRaftLog() {}

    /**
     * Reads the entries from a position on, committed or not. Blocks.
     *
     * @param directory a node's cluster directory
     * @throws NodeResyncRequiredException if entries are missing or damaged, after those before them were read
     */
    public static void replay(Path directory, long from, RaftEntryDecoder.Handler handler) throws IOException {
        OptionalLong id = recordingId(directory);
        if (id.isEmpty() && from == 0) {
            return;
        }
        AeronArchiveRecording log = new AeronArchiveCatalog(RaftLogStartupRepair.archive(directory))
                .find(id.orElseThrow(() -> damage("list of terms is missing: logPosition=" + from)))
                .orElseThrow(() -> damage("catalog lacks the Raft log: recording=" + id.getAsLong()));
        AeronRecordingScanner scanner = new AeronRecordingScanner(log);
        // A frame starts at each boundary of a term buffer.
        long boundary = Math.max(log.start(), (from - 1) & -log.layout().termLength());
        if (scanner.run(boundary, from, (_, _) -> {}) != from) {
            throw damage("Raft log does not continue the journal: logPosition=" + from);
        }
        boolean isOpen = log.stop() == AeronArchiveRecording.OPEN;
        long end = scanner.run(from, isOpen ? Long.MAX_VALUE : log.stop(), new RaftEntryDecoder(handler)::onFrame);
        if (isOpen ? !scanner.isTornAt(end) : end != log.stop()) {
            throw damage("Raft log is damaged: position=" + end + " file=" + log.segment(log.segmentBase(end)));
        }
    }

    /** The list of terms starts with the first term, and all terms share one recording. Empty before an election. */
    private static OptionalLong recordingId(Path directory) throws IOException {
        Path terms = RaftLogStartupRepair.agreement(directory).resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
        if (!FileStatus.exists(terms) || Files.size(terms) == 0) {
            return OptionalLong.empty();
        }
        try (DataInputStream in = new DataInputStream(Files.newInputStream(terms))) {
            in.skipNBytes(RecordingLog.RECORDING_ID_OFFSET);
            return OptionalLong.of(Long.reverseBytes(in.readLong()));
        }
    }

    private static NodeResyncRequiredException damage(String message) {
        return new NodeResyncRequiredException(NodeResyncReason.RAFT_STATE_LOST, message);
    }
}
