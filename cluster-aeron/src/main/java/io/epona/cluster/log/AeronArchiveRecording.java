package io.epona.cluster.log;

import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.FileSystemDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A recording in Aeron's archive: the Raft log or a snapshot.
 *
 * @param stop {@link #OPEN} if it was being written when the node ended
 * @param isIntact whether its entry in the catalog has the right checksum
 */
record AeronArchiveRecording(Path archive, long id, long start, long stop, Layout layout, boolean isIntact) {
    static final long OPEN = -1;

    private static final Logger LOGGER = LoggerFactory.getLogger(AeronArchiveRecording.class);

    /** How Aeron cuts it into files, terms and frames. */
    record Layout(int segmentLength, int termLength, int initialTermId, int mtu) {}

    /** Where the segment file begins that holds a position. */
    long segmentBase(long position) {
        long first = start - (start & (layout.termLength() - 1));
        return position - ((position - first) & (layout.segmentLength() - 1));
    }

    Path segment(long base) {
        return archive.resolve(segmentName(id, base));
    }

    static String segmentName(long recording, long base) {
        return recording + "-" + base + ".rec";
    }

    /** The key in the {@link RecyclingMarker}; empty if the log has only zeros after its last frame. */
    OptionalLong recyclingKey() throws IOException {
        return RecyclingMarker.read(new FileSystemDirectory(archive));
    }

    /** The bases of the segment files that exist, in ascending order. */
    List<Long> segmentBases() throws IOException {
        Pattern name = Pattern.compile(id + "-(\\d+)\\.rec");
        try (Stream<Path> files = Files.list(archive)) {
            return files.map(file -> name.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(match -> Long.parseLong(match.group(1)))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes the files before the start, which a crash has left. Only while Aeron is stopped. */
    void deletePurged() throws IOException {
        for (long base : segmentBases()) {
            if (base < segmentBase(start)) {
                Files.delete(segment(base));
            }
        }
    }

    /** Erases all from a position on. Returns when that is durable. */
    void cutAt(long end) throws IOException {
        for (long base : segmentBases()) {
            if (base >= end) {
                Files.delete(segment(base));
            } else if (base == segmentBase(end)) {
                try (RandomAccessFile file = new RandomAccessFile(segment(base).toFile(), "rw")) {
                    file.setLength(end - base);
                    file.setLength(layout.segmentLength());
                    if (RaftLogSpare.isAffordable(archive.toFile().getUsableSpace(), layout.segmentLength())) {
                        zeroFill(file, end - base);
                    }
                    file.getChannel().force(true);
                }
            }
        }
        new DurableFileOperations().sync(archive);
    }

    /** Writes the blocks of a hole, so that the fsyncs of the log's next entries need not commit metadata. */
    private void zeroFill(RandomAccessFile file, long from) {
        byte[] zeros = new byte[RaftLogSpare.STEP_LENGTH];
        try {
            file.seek(from);
            for (long at = from; at < layout.segmentLength(); at = file.getFilePointer()) {
                file.write(zeros, 0, (int) (zeros.length - at % zeros.length));
            }
        } catch (IOException e) {
            // The hole reads as zeros too, and the fsync that follows reports a failing disk.
            LOGGER.debug("end of the Raft log's last file stays sparse: cause={}", e.toString());
        }
    }
}
