package io.epona.journal.read;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Loads a record that is too long for the {@link ReadCache} into the operating system's page cache, from which the
 * owner then reads it. A buffer for each such record would make the broker's memory grow with its consumers. Owner
 * thread only.
 */
public final class LongRecordPreloader {
    private static final int SLICE_LENGTH = 256 * 1024;

    /** How long the page cache is trusted to keep what was just read. */
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(5);

    private final StorageDirectory directory;
    private final PendingReads reads;
    private final LongSupplier nanoTime;
    private final Map<Long, Preload> byPosition = new HashMap<>();

    /** All reads go here, and nobody looks at the content. Null until the first one. */
    private ByteBuffer sink;

    private static final class Preload {
        private final Queue<DiskRead> slices = new ArrayDeque<>();
        private volatile long lastReadNs;

        boolean isDone() {
            while (!slices.isEmpty() && slices.peek().isDone()) {
                slices.remove();
            }
            return slices.isEmpty();
        }
    }

    public LongRecordPreloader(StorageDirectory directory, PendingReads reads, LongSupplier nanoTime) {
        this.directory = directory;
        this.reads = reads;
        this.nanoTime = nanoTime;
    }

    /** Whether a record was read a moment ago. A failure counts too, since the owner's own read reports it. */
    public boolean fetch(long segmentBase, long position, int length) {
        long nowNs = nanoTime.getAsLong();
        byPosition.values().removeIf(each -> each.isDone() && nowNs - each.lastReadNs > KEPT_NS);
        Preload preload = byPosition.computeIfAbsent(position, _ -> start(segmentBase, position, length));
        return preload.isDone() || reads.await(preload.slices.element());
    }

    private Preload start(long segmentBase, long position, int length) {
        sink = sink == null ? ByteBuffer.allocateDirect(SLICE_LENGTH) : sink;
        Preload preload = new Preload();
        for (int done = 0; done < length; done += SLICE_LENGTH) {
            long offset = position - segmentBase + done;
            ByteBuffer slice = sink.slice(0, Math.min(SLICE_LENGTH, length - done));
            preload.slices.add(reads.start(slice.capacity(), () -> {
                try (DiskFile file = directory.openToRead(SegmentHeader.fileName(segmentBase))) {
                    file.read(offset, slice);
                } finally {
                    preload.lastReadNs = nanoTime.getAsLong();
                }
            }));
        }
        return preload;
    }

    /** Whether the record at a position was fetched. */
    public boolean has(long position) {
        Preload preload = byPosition.get(position);
        return preload != null && preload.isDone();
    }
}
