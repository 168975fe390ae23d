package io.epona.cluster.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes zeros behind the end of a Raft log that grows in small steps. Aeron's files are sparse, so every fsync that
 * reaches a new block must also write the file system's metadata, which about doubles its duration. With the zeros, one
 * fsync does that for many blocks. Large steps would gain little, and be written twice.
 *
 * <p>Confined to the thread that appends to the log, which therefore cannot advance meanwhile.
 */
public final class RaftLogPreallocator {
    static final int LENGTH = 256 * 1024;
    static final int SMALL_STEP = 8 * 1024;

    /** A busy log has a small step now and then, but not this many in a row. */
    static final int MIN_SMALL_STEPS = 32;

    private static final Logger LOGGER = LoggerFactory.getLogger(RaftLogPreallocator.class);

    private final ByteBuffer zeros = ByteBuffer.allocateDirect(LENGTH);
    private final Path directory;
    private AeronArchiveRecording log;
    private long lastEnd;
    private long smallSteps;
    private long allocatedEnd;

    /** @param directory the node's cluster directory */
    public RaftLogPreallocator(Path directory) {
        this.directory = directory;
    }

    /** @param end exactly how far the recording is written now; should a frame begin there, nothing is overwritten */
    public void onRecorded(long recording, long end) {
        if (end == lastEnd) {
            return;
        }
        smallSteps = end - lastEnd <= SMALL_STEP ? smallSteps + 1 : 0;
        lastEnd = end;
        if (smallSteps >= MIN_SMALL_STEPS && end >= allocatedEnd) {
            allocatedEnd = end + LENGTH;
            try {
                allocate(recording, end);
            } catch (IOException | RuntimeException e) {
                // The log works without the zeros, and Aeron reports a failing disk itself.
                LOGGER.debug("Raft log is not preallocated: position={} cause={}", end, e.toString());
            }
        }
    }

    private void allocate(long recording, long end) throws IOException {
        if (log == null || log.id() != recording) {
            log = new AeronArchiveCatalog(RaftLogStartupRepair.archive(directory))
                    .find(recording)
                    .orElseThrow();
        }
        long base = log.segmentBase(end);
        allocatedEnd = Math.min(allocatedEnd, base + log.layout().segmentLength());
        try (FileChannel file =
                FileChannel.open(log.segment(base), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer frameLength = ByteBuffer.allocate(Integer.BYTES);
            file.read(frameLength, end - base);
            if (frameLength.getInt(0) != 0) {
                throw new IllegalStateException("a frame lies behind the end");
            }
            file.write(zeros.clear().limit((int) (allocatedEnd - end)), end - base);
        }
    }
}
