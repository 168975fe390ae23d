package io.epona.journal.segment;

import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.job.JobRetry;
import io.epona.journal.timing.JournalThreading;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Removes dropped segments, oldest first, recycling some and deleting the others. The directory is synced after each
 * removal, so that a crash leaves no gap in the log, and before a recycled file is modified, so that it never reappears
 * as a segment. Failures are retried. Pipeline thread only, except for the pins.
 */
public final class JournalSegmentRecycler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalSegmentRecycler.class);
    private static final int ZEROS_LENGTH = BackgroundIoLimiter.MAX_REQUEST_LENGTH;

    /** While removals are suspended, other files may fill the disk of an idle journal. */
    private static final long SPACE_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * How long to wait before requesting an fsync: a growing log is synced anyway, and an extra fsync stalls the
     * writer.
     */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * How many segments may wait instead of being deleted. Deleting can take as long as writing, and a fast-growing log
     * will soon recycle them.
     */
    private static final int SURPLUS_LIMIT = 3;

    private final StorageDirectory directory;
    private final BackgroundIoLimiter limiter;
    private final int segmentLength;
    private final int spareSegments;
    private final SpareSegmentPool pool;
    private final LongConsumer syncRequest;
    private final JobRetry retry;
    private final JournalThreading threading;
    private final ArrayDeque<DroppedSegment> waiting = new ArrayDeque<>();
    /** Whether the oldest waiting segment is renamed or deleted, but its removal is not complete. */
    private boolean isRenamed;

    private boolean isShortOfRoom;
    private boolean isNearlyFull;
    private String spareName;

    /** The spare that the recycling of the oldest waiting segment has left to delete, otherwise null. */
    private String unwantedName;

    private long logStart;
    private long keptPosition = Long.MAX_VALUE;

    // Guarded by this
    private volatile int pinCount;
    private long dropCount;

    /**
     * @param logStart where the oldest segment starts
     * @param syncRequest requests an fsync of the log up to a position
     */
    public JournalSegmentRecycler(
            StorageDirectory directory,
            BackgroundIoLimiter limiter,
            int segmentLength,
            int spareSegments,
            SpareSegmentPool pool,
            long logStart,
            LongConsumer syncRequest,
            BackgroundJobs jobs,
            JournalThreading threading) {
        this.logStart = logStart;
        this.threading = threading;
        this.directory = directory;
        this.limiter = limiter;
        this.segmentLength = segmentLength;
        this.spareSegments = spareSegments;
        this.pool = pool;
        this.syncRequest = syncRequest;
        retry = jobs.newRetry("segment removal");
    }

    /** Where the oldest segment starts that has not been removed. */
    public long logStart() {
        return logStart;
    }

    /** Suspends the removal of the segments that were dropped when the log ended after this position. */
    public void keepDroppedAfter(long position) {
        keptPosition = position;
    }

    /** On a nearly full disk, removals are not delayed: the waiting segments could make it full. Pins still hold. */
    public void setNearlyFull(boolean isNowNearlyFull) {
        isNearlyFull = isNowNearlyFull;
    }

    /** Whether a segment waits for its removal, and that is not {@linkplain #keepDroppedAfter suspended}. */
    public boolean isWaiting() {
        return !waiting.isEmpty() && (isRenamed || waiting.peek().syncTarget <= keptPosition);
    }

    public void add(DroppedSegment segment) {
        waiting.add(segment);
    }

    /**
     * Removes the segments that are due.
     *
     * @param syncedPosition how far the log has been synced
     * @param isUrgent whether every eligible segment must be removed immediately
     * @return the nanoseconds until the next attempt, or {@link DiskFullSegmentReserve#NOTHING_TO_DO}
     */
    public long step(long syncedPosition, boolean isUrgent) {
        isShortOfRoom = isUrgent;
        while (isWaiting() && waiting.peek().syncTarget <= syncedPosition) {
            long leftNs = isUrgent || isKept(waiting.peek()) || waiting.size() > SURPLUS_LIMIT ? 0 : remainingDelayNs();
            if (leftNs > 0) {
                return leftNs;
            }
            if (!tryDrop()) {
                return DiskFullSegmentReserve.RETRY_NS;
            }
            if (!isUrgent && spareName == null && isWaiting()) {
                // A deletion takes many steps, and the writer may be waiting for this thread to prepare a segment.
                return 0;
            }
        }
        if (isWaiting()) {
            return awaitSync(isUrgent);
        }
        return waiting.isEmpty() ? DiskFullSegmentReserve.NOTHING_TO_DO : SPACE_CHECK_NS;
    }

    /** Recycles an eligible segment if no recycled spare is left, which is faster than creating a file. */
    public void refill(long syncedPosition) {
        if (pool.recycledCount() == 0
                && isWaiting()
                && waiting.peek().syncTarget <= syncedPosition
                && isKept(waiting.peek())) {
            tryDrop();
        }
    }

    /**
     * Suspends removals unless they are urgent. Any thread; blocks while a segment is being removed.
     *
     * @return an action that releases the pin and returns whether nothing was removed
     */
    public synchronized BooleanSupplier pin() {
        pinCount++;
        long before = dropCount;
        return () -> unpin(before);
    }

    /** Any thread; does not block. */
    public boolean isPinned() {
        return pinCount > 0;
    }

    private synchronized boolean unpin(long dropCountBefore) {
        pinCount--;
        return dropCount == dropCountBefore;
    }

    private synchronized boolean tryDrop() {
        if (pinCount > 0 && !isShortOfRoom) {
            return false;
        }
        dropCount++;
        try {
            drop(waiting.peek());
            DroppedSegment removed = waiting.remove();
            logStart = removed.base + removed.length;
            retry.onSuccess();
            return true;
        } catch (IOException e) {
            // The pause does not grow, since the writer may soon need the space.
            retry.onFailure(e);
            return false;
        }
    }

    private long awaitSync(boolean isUrgent) {
        long leftNs = isUrgent ? 0 : remainingDelayNs();
        if (leftNs > 0) {
            return leftNs;
        }
        syncRequest.accept(waiting.peek().syncTarget);
        return DiskFullSegmentReserve.NOTHING_TO_DO;
    }

    /** How much longer the oldest segment may wait. */
    private long remainingDelayNs() {
        return isNearlyFull ? 0 : waiting.peek().droppedAtNs + DELAY_NS - threading.nanoTime();
    }

    private void drop(DroppedSegment segment) throws IOException {
        if (!isRenamed) {
            spareName = isKept(segment) ? pool.nextName() : null;
            if (spareName != null) {
                directory.rename(SegmentHeader.fileName(segment.base), spareName);
            } else if (isShortOfRoom) {
                directory.delete(SegmentHeader.fileName(segment.base));
            } else {
                directory.deleteGradually(SegmentHeader.fileName(segment.base));
            }
            isRenamed = true;
        }
        directory.sync();
        if (spareName != null && unwantedName == null) {
            unwantedName = recycle(segment);
        }
        if (unwantedName != null) {
            directory.deleteGradually(unwantedName);
            unwantedName = null;
        }
        isRenamed = false;
    }

    private boolean isKept(DroppedSegment segment) {
        boolean isWanted = pool.recycledCount() < spareSegments
                // If the file were deleted, another process might take the space before the reserve does.
                || isShortOfRoom && pool.count() < DiskFullSegmentReserve.COUNT;
        return segment.length == segmentLength && isWanted;
    }

    /** Returns the name of a spare that must be deleted, or null. */
    private String recycle(DroppedSegment segment) {
        try (DiskFile file = limiter.limit(directory.open(spareName))) {
            // The rest may be sparse, and a spare must be fully allocated. This also erases data from an earlier use.
            // The writer has zeroed the rest of the last record's page, but a restored file ends with that record.
            long pageEnd = (segment.recordEnd - segment.base + DiskFile.PAGE_LENGTH - 1) & -DiskFile.PAGE_LENGTH;
            clear(file, (int) Math.min(pageEnd, file.length()), segment.length);
        } catch (IOException e) {
            LOGGER.warn("spare segment cannot be written: directory={} file={}", directory, spareName, e);
            return spareName;
        }
        pool.add(new SpareSegmentPool.Spare(spareName, segment.base));
        int limit = Math.max(spareSegments, DiskFullSegmentReserve.COUNT) + pool.extraCount();
        SpareSegmentPool.Spare surplus = pool.takeSurplus(limit);
        return surplus == null ? null : surplus.name();
    }

    private static void clear(DiskFile file, int from, int to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(Math.min(ZEROS_LENGTH, to - from));
        for (int offset = from; offset < to; offset += zeros.capacity()) {
            file.write(offset, zeros.clear().limit(Math.min(zeros.capacity(), to - offset)));
        }
    }

    /**
     * A segment to remove.
     *
     * @param recordEnd the end of its records
     * @param syncTarget how far the log must be synced first
     * @param droppedAtNs when it was dropped, by {@link JournalThreading#nanoTime()}
     */
    public record DroppedSegment(long base, int length, long recordEnd, long syncTarget, long droppedAtNs) {}
}
