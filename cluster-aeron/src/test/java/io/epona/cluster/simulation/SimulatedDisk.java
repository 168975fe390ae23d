package io.epona.cluster.simulation;

import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.shaded.io.aeron.cluster.RecordingLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A node's real data directory. Aeron cannot be stopped without tidying its files, so a crash leaves those to the dying
 * process, and continues with a copy.
 */
public final class SimulatedDisk implements AutoCloseable {
    private static final int BLOCK_LENGTH = 1 << 16;
    private static final int SECTOR_LENGTH = 512;
    private static final int MAX_PURGED_SEGMENTS = 2;
    private static final long CAPACITY = 4L << 30;
    private static final String BALLAST = "ballast.epj";

    /** The archive keeps the checksum of a frame in place of its session id. */
    private static final int CHECKSUM_OFFSET = 12;

    private final Path root;
    private final int segmentLength;

    /** The file keys of the files that a power loss may shorten. */
    private final Set<Object> unsynced = new HashSet<>();

    private int copyCount;
    private Path data;
    private long openRecording;
    private long openIndex;
    private RandomAccessFile segment;

    /** The recording that {@link #retainLog} has kept, if it has. */
    private OptionalLong retained = OptionalLong.empty();

    /** Harms the files. */
    @FunctionalInterface
    public interface Fault {
        void apply(SimulatedDisk disk) throws IOException;
    }

    public SimulatedDisk(Path root, int segmentLength) throws IOException {
        this.root = root;
        this.segmentLength = segmentLength;
        data = Files.createDirectories(root.resolve("0"));
    }

    /** The cluster directory. */
    public Path directory() {
        return data.resolve("cluster");
    }

    public Path journal() {
        return data.resolve("journal");
    }

    private Path archive() {
        return RaftLogStartupRepair.archive(directory());
    }

    public long usableSpace() {
        return CAPACITY - journal().resolve(BALLAST).toFile().length();
    }

    /** Fills the disk with a backlog that the other nodes do not have. */
    public void fill() throws IOException {
        try (RandomAccessFile ballast =
                new RandomAccessFile(journal().resolve(BALLAST).toFile(), "rw")) {
            ballast.setLength(CAPACITY - BLOCK_LENGTH);
        }
    }

    public void erase() throws IOException {
        NodeDataDirectories.delete(data);
        Files.createDirectory(data);
    }

    public void backUp() throws IOException {
        copy(data, root.resolve("backup"));
    }

    /** Copies the cluster directory as it is at this moment, as a snapshot of the machine does. */
    public void cloneTo(Path target) throws IOException {
        copy(directory(), target);
    }

    public void restore() throws IOException {
        erase();
        copy(root.resolve("backup"), data);
    }

    /** Damages the oldest frame of the Raft log. */
    public void flipBit() throws IOException {
        Path oldest = segmentOf(archive(), recording(), new RaftLogStartupRepair(directory()).start());
        try (RandomAccessFile file = new RandomAccessFile(oldest.toFile(), "rw")) {
            file.seek(CHECKSUM_OFFSET);
            int intact = file.read();
            file.seek(CHECKSUM_OFFSET);
            file.write(intact ^ 1);
        }
    }

    /** The files below a directory count as unsynced until the directory that holds them is synced. */
    public void onWritten(Path directory) throws IOException {
        for (Path file : files(directory, Integer.MAX_VALUE)) {
            unsynced.add(keyOf(file));
        }
    }

    public void onSynced(Path directory) throws IOException {
        for (Path file : directory.startsWith(data) ? files(directory, 1) : List.<Path>of()) {
            unsynced.remove(keyOf(file));
        }
        // The key of a deleted file may be used again.
        if (hasUnsyncedFiles()) {
            Set<Object> existing = new HashSet<>();
            for (Path file : files(data, Integer.MAX_VALUE)) {
                existing.add(keyOf(file));
            }
            unsynced.retainAll(existing);
        }
    }

    public boolean hasUnsyncedFiles() {
        return !unsynced.isEmpty();
    }

    private static Object keyOf(Path file) throws IOException {
        return List.of(
                file.getFileName(),
                Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    private static List<Path> files(Path directory, int depth) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(directory, depth)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /**
     * Continues with a copy of the files as they are at this moment.
     *
     * @param powerLoss decides where each unsynced file turns into zeros; null if only the process has ended
     */
    public void crash(Random powerLoss) throws IOException {
        Path next = root.resolve(Integer.toString(++copyCount));
        copy(data, next);
        Set<Object> former = Set.copyOf(unsynced);
        unsynced.clear();
        for (Path file : files(data, Integer.MAX_VALUE)) {
            Path copy = next.resolve(data.relativize(file));
            if (file.endsWith("identity")) {
                // By this file's inode, a node tells its directory from a restored one.
                Files.delete(copy);
                Files.createLink(copy, file);
            } else if (former.contains(keyOf(file)) && powerLoss == null) {
                unsynced.add(keyOf(copy));
            } else if (former.contains(keyOf(file))) {
                try (RandomAccessFile torn = new RandomAccessFile(copy.toFile(), "rw")) {
                    torn.setLength((long) (powerLoss.nextDouble() * torn.length()));
                    torn.setLength(Files.size(file));
                }
            }
        }
        close();
        data = next;
    }

    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Path path = target.resolve(source.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(path);
                } else if (!file.getFileName().toString().contains("-mark")) {
                    copySparse(file, path);
                }
            }
        }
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

    /** Deletes the files that crashes have left to their processes. */
    public void deleteOthers() throws IOException {
        for (int former = 0; former < copyCount; former++) {
            NodeDataDirectories.delete(root.resolve(Integer.toString(former)));
        }
    }

    /** Lets {@link #holds} read the present log until {@link #releaseLog}, even if the node deletes it. */
    public void retainLog(long recording) throws IOException {
        if (retained.isEmpty()) {
            retained = OptionalLong.of(recording);
            Path kept = Files.createDirectory(root.resolve("retained"));
            for (Path file : files(archive(), 1)) {
                Files.createLink(kept.resolve(file.getFileName()), file);
            }
        }
    }

    /** Returns whether a log was retained. */
    public boolean releaseLog() throws IOException {
        boolean wasRetained = retained.isPresent();
        retained = OptionalLong.empty();
        close();
        NodeDataDirectories.delete(root.resolve("retained"));
        return wasRetained;
    }

    /** Leaves a write that a power loss has interrupted behind the end of the log: a later sector without the first. */
    public void tearWrite() throws IOException {
        long position = (new RaftLogStartupRepair(directory()).inspect().end() / SECTOR_LENGTH + 2) * SECTOR_LENGTH;
        Path file = segmentOf(archive(), recording(), position);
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
        Path terms = RaftLogStartupRepair.agreement(directory());
        if (!Files.exists(terms.resolve(RecordingLog.RECORDING_LOG_FILE_NAME))) {
            return -1;
        }
        try (RecordingLog log = new RecordingLog(terms.toFile(), false)) {
            return log.findLastTermRecordingId();
        }
    }

    private Path segmentOf(Path archive, long recording, long position) {
        return archive.resolve(recording + "-" + (position - position % segmentLength) + ".rec");
    }

    /** Whether the log has these bytes just before a position, or has purged that file. */
    public boolean holds(long current, long position, byte[] expected) throws IOException {
        long recording = retained.orElse(current);
        long start = position - expected.length;
        if (segment == null || recording != openRecording || start / segmentLength != openIndex) {
            close();
            Path archive = retained.isPresent() ? root.resolve("retained") : archive();
            Path file = segmentOf(archive, recording, start);
            if (!Files.exists(file)) {
                return LongStream.rangeClosed(1, MAX_PURGED_SEGMENTS)
                        .mapToObj(later -> segmentOf(archive, recording, start + later * segmentLength))
                        .anyMatch(Files::exists);
            }
            segment = new RandomAccessFile(file.toFile(), "r");
            openRecording = recording;
            openIndex = start / segmentLength;
        }
        byte[] bytes = new byte[expected.length];
        segment.seek(start % segmentLength);
        segment.read(bytes);
        return Arrays.equals(bytes, expected);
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
