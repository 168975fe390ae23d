package io.epona.cluster.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files of the Raft log open while Aeron deletes them on the Raft thread. Deleting an open file only removes its
 * name. Freeing its pages and blocks takes tens of milliseconds, and is left to the last close, which happens on
 * another thread.
 */
public final class PurgedRaftSegments implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PurgedRaftSegments.class);

    /** Lets Aeron delete a file before it is closed, and leaves the disk to the log most of the time. */
    private static final long CLOSE_INTERVAL_MS = 25;

    private final List<FileChannel> files = new ArrayList<>();

    /**
     * Opens the files of a recording between two segment boundaries. One that cannot be opened is deleted without this
     * help.
     */
    public PurgedRaftSegments(Path archive, long recording, long start, long end, int segmentLength) {
        for (long base = start; base < end; base += segmentLength) {
            try {
                files.add(FileChannel.open(AeronArchiveRecording.segment(archive, recording, base)));
            } catch (IOException e) {
                LOGGER.debug("Raft log file cannot be opened before its deletion: cause={}", e.toString());
            }
        }
    }

    /** Returns at once, and closes the files one by one in the background. */
    @Override
    public void close() {
        long delayMs = 0;
        for (FileChannel file : files) {
            delayMs += CLOSE_INTERVAL_MS;
            CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(() -> release(file));
        }
        files.clear();
    }

    private static void release(FileChannel file) {
        try {
            file.close();
        } catch (IOException e) {
            LOGGER.warn("purged Raft log file cannot be closed: cause={}", e.toString());
        }
    }
}
