package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Measures fsync latency, and warns if the result or the durability level means that a power loss would lose messages.
 */
public final class FsyncLatencyProbe {
    /** Deleted at once, or at the next start. */
    static final String FILE = "probe.tmp";

    private static final AsyncLogger LOGGER = AsyncLogger.of(FsyncLatencyProbe.class);
    private static final int SYNC_COUNT = 9;
    private static final int WRITE_LENGTH = 4096;
    private static final long LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** No disk or battery-backed controller is this fast. */
    private static final long TOO_QUICK_NS = TimeUnit.MICROSECONDS.toNanos(15);

    private static final Set<String> MEMORY_TYPES = Set.of("tmpfs", "ramfs");

    private final StorageDirectory directory;

    FsyncLatencyProbe(StorageDirectory directory) {
        this.directory = directory;
    }

    /**
     * Writes and syncs a small file several times, fewer on a slow disk.
     *
     * @return the median in nanoseconds; 0 if the file could not be written
     */
    long run(DurabilityLevel level) {
        try {
            long latencyNs = measure(directory, FILE);
            String type = directory.type();
            LOGGER.info("sync latency measured: directory={} type={} latencyUs={}", directory, type, latencyNs / 1_000);
            String warning = warning(level, latencyNs, type);
            if (warning != null) {
                LOGGER.warn("{}: directory={} type={} latencyUs={}", warning, directory, type, latencyNs / 1_000);
            }
            return latencyNs;
        } catch (IOException e) {
            LOGGER.warn("sync latency cannot be measured: directory={}", directory, e);
            return 0;
        }
    }

    /** The durability warning for these conditions, or null. */
    public static String warning(DurabilityLevel level, long latencyNs, String fileSystemType) {
        if (level == DurabilityLevel.OS) {
            return "a power loss may lose confirmed messages";
        }
        boolean isInMemory = latencyNs < TOO_QUICK_NS || MEMORY_TYPES.contains(fileSystemType);
        return isInMemory ? "syncs do not reach a disk" : null;
    }

    /**
     * Writes and syncs a small file several times, and deletes it.
     *
     * @param name the name of a file that does not exist yet
     * @return the median in nanoseconds
     */
    public static long measure(StorageDirectory directory, String name) throws IOException {
        long[] latencies = new long[SYNC_COUNT];
        int count = 0;
        try (DiskFile file = directory.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocateDirect(WRITE_LENGTH);
            // The first write allocates space, so it is not measured.
            file.write(0, bytes);
            file.force();
            long beginNs = System.nanoTime();
            while (count < SYNC_COUNT && System.nanoTime() - beginNs < LIMIT_NS) {
                long startNs = System.nanoTime();
                file.write(0, bytes.clear());
                file.force();
                latencies[count] = System.nanoTime() - startNs;
                count++;
            }
        } finally {
            directory.delete(name);
        }
        Arrays.sort(latencies, 0, count);
        return latencies[count / 2];
    }
}
