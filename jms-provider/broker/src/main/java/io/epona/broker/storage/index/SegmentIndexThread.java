package io.epona.broker.storage.index;

import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.WaitTimeouts;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the slow operations on index files in a background thread, which exits when idle. */
final class SegmentIndexThread implements Closeable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SegmentIndexThread.class);
    private static final long IDLE_S = 5;
    private static final long CLOSE_TIMEOUT_S = 5;

    private final StorageDirectory directory;
    private final ThreadPoolExecutor executor;

    SegmentIndexThread(StorageDirectory directory) {
        this.directory = directory;
        executor = new ThreadPoolExecutor(1, 1, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "epona-index");
            thread.setDaemon(true);
            thread.setPriority(Thread.MIN_PRIORITY);
            return thread;
        });
        executor.allowCoreThreadTimeOut(true);
    }

    /** The event loop may still submit tasks after shutdown. */
    private void execute(Runnable task) {
        if (!executor.isShutdown()) {
            executor.execute(task);
        }
    }

    /**
     * Lists the existing indexes, and deletes those without a segment.
     *
     * @param segments all finished segments
     * @param onDone receives the indexed properties of each segment, on the index thread
     */
    void listIndexes(List<SegmentRecords> segments, Consumer<Map<JournalSegment, List<String>>> onDone) {
        execute(() -> {
            Map<JournalSegment, List<String>> found = new HashMap<>();
            try {
                Set<String> files = new HashSet<>(directory.list());
                files.removeIf(file -> !JournalSegmentIndex.isFileName(file));
                int unusableCount = 0;
                IOException last = null;
                for (SegmentRecords segment : segments) {
                    String name = segment.segment().file();
                    IOException cause =
                            files.remove(JournalSegmentIndex.fileName(name)) ? listIndexes(segment, found) : null;
                    last = cause == null ? last : cause;
                    unusableCount += cause == null ? 0 : 1;
                }
                deleteAll(files);
                if (last != null) {
                    // Happens after running as a standby, which overwrites segments and maintains no indexes.
                    LOGGER.info(
                            "rebuilding indexes: directory={} count={} cause={}",
                            directory,
                            unusableCount,
                            last.toString());
                }
            } catch (IOException e) {
                LOGGER.warn("indexes cannot be listed: directory={}", directory, e);
            }
            onDone.accept(found);
        });
    }

    /** Returns why the index of a segment cannot be used; null if it can. */
    private IOException listIndexes(SegmentRecords segment, Map<JournalSegment, List<String>> found) {
        try (JournalSegmentIndex index =
                JournalSegmentIndex.open(directory, segment.segment().file(), segment)) {
            found.put(segment.segment(), index.properties());
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /** Deletes the indexes of segments. */
    void delete(List<String> segmentFiles) {
        execute(() -> deleteAll(
                segmentFiles.stream().map(JournalSegmentIndex::fileName).toList()));
    }

    /** Deletes the index of a segment on the calling thread, after {@link #close}. Blocks. */
    void deleteNow(String segmentFile) {
        deleteAll(List.of(JournalSegmentIndex.fileName(segmentFile)));
    }

    private void deleteAll(Iterable<String> files) {
        for (String file : files) {
            try {
                directory.delete(file);
            } catch (IOException e) {
                // Leftover files are deleted at the next startup.
                LOGGER.info("index cannot be deleted: directory={} file={} cause={}", directory, file, e.toString());
            }
        }
    }

    /**
     * Builds the index of a segment.
     *
     * @param onDone receives null if that succeeded and otherwise the failure, on the index thread
     */
    void write(SegmentRecords segment, List<String> properties, Consumer<IOException> onDone) {
        execute(() -> {
            IOException failure = null;
            try {
                SegmentIndexWriter.write(directory, segment, properties);
            } catch (IOException e) {
                failure = e;
            }
            onDone.accept(failure);
        });
    }

    @Override
    public void close() {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                WaitTimeouts.warn("indexThreadExit", TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_S));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
