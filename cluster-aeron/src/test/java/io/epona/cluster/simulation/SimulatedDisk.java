package io.epona.cluster.simulation;

import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.shaded.io.aeron.cluster.RecordingLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * A node's real cluster directory. Aeron cannot be stopped without tidying its files, so a crash leaves those to the dying process,
 * and continues with a copy.
 */
public final class SimulatedDisk implements AutoCloseable {
    private static final int BLOCK_LENGTH = 1 << 16;
    private static final int SECTOR_LENGTH = 512;

    private final Path root;
    private final int segmentLength;
    private int copyCount;
    private Path directory;
    private long openRecording;
    private long openIndex;
    private RandomAccessFile segment;

    public SimulatedDisk(Path root, int segmentLength) throws IOException {
        this.root = root;
        this.segmentLength = segmentLength;
        directory = Files.createDirectories(root.resolve("0"));
    }

    public Path directory() {
        return directory;
    }

    /** Copies the files as they are at this moment, to a new directory on the given disk. */
    public Path copyTo(SimulatedDisk target) throws IOException {
        Path copy = target.root.resolve(Integer.toString(++target.copyCount));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Path path = copy.resolve(directory.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(path);
                } else if (!file.getFileName().toString().contains("-mark")) {
                    copySparse(file, path);
                }
            }
        }
        return copy;
    }

    /** These files are zero from their first empty block on. */
    private static void copySparse(Path source, Path target) throws IOException {
        byte[] block = new byte[BLOCK_LENGTH];
        byte[] zeros = new byte[BLOCK_LENGTH];
        try (RandomAccessFile in = new RandomAccessFile(source.toFile(), "r");
                RandomAccessFile out = new RandomAccessFile(target.toFile(), "rw")) {
            int length = in.read(block);
            while (length > 0 && !Arrays.equals(block, 0, length, zeros, 0, length)) {
                out.write(block, 0, length);
                length = in.read(block);
            }
            out.setLength(in.length());
        }
    }

    public void switchTo(Path copy) throws IOException {
        close();
        directory = copy;
    }

    /** Deletes all directories but the current one. */
    public void deleteOthers() throws IOException {
        try (Stream<Path> all = Files.list(root)) {
            for (Path other : all.filter(each -> !each.equals(directory)).toList()) {
                NodeDataDirectories.delete(other);
            }
        }
    }

    /** Leaves a write that a power loss has interrupted behind the end of the log: a later sector without the first. */
    public void tearWrite() throws IOException {
        long position = (new RaftLogStartupRepair(directory).inspect().end() / SECTOR_LENGTH + 2) * SECTOR_LENGTH;
        Path file = segmentOf(recording(), position);
        if (Files.exists(file)) {
            byte[] sector = new byte[SECTOR_LENGTH];
            Arrays.fill(sector, (byte) 0x5a);
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.seek(position % segmentLength);
                out.write(sector);
            }
        }
    }

    /** The recording that a restart would take for the Raft log, or -1. */
    public long recording() {
        Path terms = RaftLogStartupRepair.agreement(directory);
        if (!Files.exists(terms.resolve(RecordingLog.RECORDING_LOG_FILE_NAME))) {
            return -1;
        }
        try (RecordingLog log = new RecordingLog(terms.toFile(), false)) {
            return log.findLastTermRecordingId();
        }
    }

    private Path segmentOf(long recording, long position) {
        long base = position - position % segmentLength;
        return RaftLogStartupRepair.archive(directory).resolve(recording + "-" + base + ".rec");
    }

    /** The bytes of a recording before a position; zeros where it has none. */
    public byte[] readBefore(long recording, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        long index = (position - length) / segmentLength;
        if (segment == null || recording != openRecording || index != openIndex) {
            close();
            Path file = segmentOf(recording, position - length);
            if (!Files.exists(file)) {
                return bytes;
            }
            segment = new RandomAccessFile(file.toFile(), "r");
            openRecording = recording;
            openIndex = index;
        }
        segment.seek((position - length) % segmentLength);
        segment.read(bytes);
        return bytes;
    }

    /** Closes the segment that was read last, which a truncation may have deleted since. */
    @Override
    public void close() throws IOException {
        if (segment != null) {
            segment.close();
        }
        segment = null;
    }
}
