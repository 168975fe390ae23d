package io.epona.cluster.log;

import io.epona.journal.disk.GradualDeletion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps files of the Raft log open while Aeron deletes them on the Raft thread. Deleting an open file only removes its
 * name. Freeing its pages and blocks takes tens of milliseconds, and is left to another thread.
 */
public final class PurgedRaftSegments implements AutoCloseable {
    /** Lets Aeron delete a file before it is freed, and leaves the disk to the log in between. */
    private static final long CLOSE_INTERVAL_MS = 25;

    private final List<GradualDeletion> files = new ArrayList<>();

    /** Opens the files of a recording between two segment boundaries. */
    public PurgedRaftSegments(Path archive, long recording, long start, long end, int segmentLength) {
        for (long base = start; base < end; base += segmentLength) {
            files.add(new GradualDeletion(AeronArchiveRecording.segment(archive, recording, base)));
        }
    }

    /** Called when Aeron's catalog no longer has the files. */
    public void confirm() {
        files.forEach(GradualDeletion::confirm);
    }

    /** Returns at once, and frees the files one by one in the background. */
    @Override
    public void close() {
        Executor afterPause = CompletableFuture.delayedExecutor(CLOSE_INTERVAL_MS, TimeUnit.MILLISECONDS);
        CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);
        for (GradualDeletion file : files) {
            previous = previous.whenCompleteAsync((done, failure) -> file.close(), afterPause);
        }
        files.clear();
    }
}
