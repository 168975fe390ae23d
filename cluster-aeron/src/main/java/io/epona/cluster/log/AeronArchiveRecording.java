package io.epona.cluster.log;

import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A recording in Aeron's archive: the Raft log or a snapshot.
 *
 * @param stop {@link #OPEN} if it was being written when the node ended
 * @param isIntact whether its entry in the catalog has the right checksum
 */
record AeronArchiveRecording(Path archive, long id, long start, long stop, Layout layout, boolean isIntact) {
    static final long OPEN = -1;

    /** How Aeron cuts it into files, terms and frames. */
    record Layout(int segmentLength, int termLength, int initialTermId, int mtu) {}

    /** Where the segment file begins that holds a position. */
    long segmentBase(long position) {
        long first = start - (start & (layout.termLength() - 1));
        return position - ((position - first) & (layout.segmentLength() - 1));
    }

    Path segment(long base) {
        return segment(archive, id, base);
    }

    static Path segment(Path archive, long recording, long base) {
        return archive.resolve(recording + "-" + base + ".rec");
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

    /**
     * Erases all from a position on, and files before the start that a crash has left. Returns when that is durable.
     */
    void cutAt(long end) throws IOException {
        for (long base : segmentBases()) {
            if (base >= end || base < segmentBase(start)) {
                Files.delete(segment(base));
            } else if (base == segmentBase(end)) {
                try (RandomAccessFile file = new RandomAccessFile(segment(base).toFile(), "rw")) {
                    file.setLength(end - base);
                    file.setLength(layout.segmentLength());
                    file.getChannel().force(true);
                }
            }
        }
        new DurableFileOperations().sync(archive);
    }
}
