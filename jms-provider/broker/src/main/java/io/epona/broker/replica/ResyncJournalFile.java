package io.epona.broker.replica;

import io.epona.files.FileStatus;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.segment.SegmentHeader;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A journal file to be copied to another node.
 *
 * @param length the number of valid bytes; the rest has not been written yet
 */
public record ResyncJournalFile(Path path, long length) {
    /** The result of {@link #journalId} if there is no journal. */
    public static final long NO_JOURNAL = 0;

    /** The result of {@link #journalId} if there are segments, but none has an intact header. */
    public static final long UNREADABLE = -1;

    /**
     * The segment files of the log up to a position. Checkpoints are left out: they only shorten recovery.
     *
     * @return an empty list if there is no journal
     */
    public static List<ResyncJournalFile> ofJournal(Path directory, long end) throws IOException {
        List<ResyncJournalFile> files = new ArrayList<>();
        if (FileStatus.isDirectory(directory) && journalId(directory) != NO_JOURNAL) {
            for (SegmentHeader segment : readHeaders(directory)) {
                long length = Math.min(segment.segmentLength(), end - segment.basePosition());
                if (length > 0) {
                    files.add(new ResyncJournalFile(directory.resolve(segment.fileName()), length));
                }
            }
        }
        return files;
    }

    private static List<SegmentHeader> readHeaders(Path directory) throws IOException {
        try {
            return ReadOnlyJournalInspector.readHeaders(directory);
        } catch (JournalOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Whether a data directory belongs to a node of a cluster, so that nothing else may write to its journal. */
    public static boolean isOfClusterNode(Path data) {
        try {
            return FileStatus.exists(data.resolve("cluster/node"))
                    || FileStatus.exists(data.resolve("cluster/agreement"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The id that a journal shares only with its copies, or {@link #NO_JOURNAL}. */
    public static long journalId(Path directory) throws IOException {
        if (!FileStatus.isDirectory(directory)) {
            return NO_JOURNAL;
        }
        long found = NO_JOURNAL;
        try (var list = Files.newDirectoryStream(directory, "*.epj")) {
            for (Path file : list) {
                byte[] header = readHeader(file);
                // A crash may leave the newest file without a header.
                if (SegmentHeader.isIntact(header)) {
                    return SegmentHeader.decode(header).journalId();
                }
                found = UNREADABLE;
            }
        }
        return found;
    }

    /** The missing part of a truncated header reads as zeros. */
    private static byte[] readHeader(Path file) throws IOException {
        byte[] header = new byte[SegmentHeader.LENGTH];
        try (InputStream in = Files.newInputStream(file)) {
            FileErrors.naming("read", file, () -> in.readNBytes(header, 0, header.length));
        } catch (NoSuchFileException _) {
            // A running broker has dropped the segment since it was listed.
        }
        return header;
    }
}
