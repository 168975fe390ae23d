package io.epona.journal.segment;

import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.OutOfSpaceException;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.disk.WriteFailureClassifier;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.job.JobRetry;
import io.epona.journal.timing.JournalThreading;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps {@value #COUNT} preallocated spare segments, so that a full disk can still take acknowledgements and
 * compaction's copies. New files are zero-filled in small steps. The file already named as the next segment counts as a
 * spare, since what matters is how many segments can start without free space. Also measures the {@link
 * JournalCapacity}. Pipeline thread only.
 */
public final class DiskFullSegmentReserve {
    public static final int COUNT = 2;

    /**
     * The spare being filled. One left by a crash is reused if it has the full size and so needs no space; otherwise it
     * is deleted.
     */
    public static final String PREPARED_FILE = "prepared.tmp";

    /** There is nothing to do until something happens. */
    public static final long NOTHING_TO_DO = Long.MAX_VALUE;

    public static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private static final AsyncLogger LOGGER = AsyncLogger.of(DiskFullSegmentReserve.class);
    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /**
     * How long to wait before filling a new spare. After a roll, an old segment is often dropped and recycled soon;
     * zero-filling a file only to delete it as surplus would take disk time from the log.
     */
    private static final long FILL_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Enough for compaction to start a pass before history has to give way. */
    private static final int MAX_EXTRA_COUNT = 8;

    /** The extra spares take at most this fraction of the room, since other files need some. */
    private static final int EXTRA_ROOM_DIVISOR = 4;

    private static final int LOW_SEGMENTS = 4;
    private static final int ZEROS_LENGTH = 128 * 1024;

    private final StorageDirectory directory;
    private final BackgroundIoLimiter limiter;
    private final int segmentLength;
    private final SpareSegmentPool pool;
    private final JournalCapacity capacity;
    private final WriteFailureClassifier classifier;
    private final LongSupplier logStart;
    private final JobRetry retry;
    private final JournalThreading threading;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_LENGTH);
    private DiskFile filling;
    private int filledLength;

    /** The name of the filled file from its renaming until that is synced, otherwise null. */
    private String unsyncedName;

    private boolean isComplete;
    /** When a spare was last found missing. Initially there is no delay. */
    private long incompleteAtNs;

    /** When a spare last gave way to the writer. No new spare may take that space before the writer has tried again. */
    private long yieldedAtNs;

    /** Whether a full-size file exists that has to be zero-filled again. */
    private boolean isWholeFileLeft;

    private IOException lastFailure;
    /** The consecutive attempts to make a spare that failed, but not for lack of space. */
    private long errorCount;
    /** Whether the last measurement found space for a new spare. */
    private boolean isSpaceLeft;

    /**
     * Whether a missing spare cannot wait: other files might take its space soon, or the disk counts as full until a
     * spare has been made.
     */
    private boolean isSpaceLow;

    private boolean wasFull;
    private boolean areExtraSparesWanted;

    /**
     * @param logStart where the oldest segment file starts
     * @param isWholeFileLeft whether recovery left a full-size {@link #PREPARED_FILE}
     */
    public DiskFullSegmentReserve(
            StorageDirectory directory,
            BackgroundIoLimiter limiter,
            int segmentLength,
            SpareSegmentPool pool,
            JournalCapacity capacity,
            WriteFailureClassifier classifier,
            LongSupplier logStart,
            boolean isWholeFileLeft,
            BackgroundJobs jobs,
            JournalThreading threading) {
        this.threading = threading;
        incompleteAtNs = threading.nanoTime() - FILL_DELAY_NS;
        yieldedAtNs = threading.nanoTime() - RETRY_NS;
        this.isWholeFileLeft = isWholeFileLeft;
        this.directory = directory;
        this.limiter = limiter;
        this.segmentLength = segmentLength;
        this.pool = pool;
        this.capacity = capacity;
        this.classifier = classifier;
        this.logStart = logStart;
        retry = jobs.newRetry("spare segments");
        measure();
    }

    /**
     * Keeps more spares while the log relies on the free space. If a quota ends that space without warning, they are
     * the room in which compaction shortens the log. A busy writer does not use them up.
     */
    public void setExtraSpares(boolean areWanted) {
        areExtraSparesWanted = areWanted;
    }

    private int wantedCount() {
        return COUNT + pool.extraCount();
    }

    /** Follows the wanted number of extra spares, and returns whether it has given one up. */
    private boolean adjustExtraSpares() {
        long room = !areExtraSparesWanted ? 0 : unallocated() / segmentLength + pool.count();
        int count = (int) Math.min(MAX_EXTRA_COUNT, room / EXTRA_ROOM_DIVISOR);
        boolean isLower = count < pool.extraCount();
        pool.setExtraCount(isLower ? pool.extraCount() - 1 : count);
        if (isLower) {
            delete(pool.takeSurplus(wantedCount()));
        }
        return isLower;
    }

    /** Whether at least half of the wanted extra spares exist. Any thread. */
    public boolean hasExtraSpares() {
        return pool.count() >= pool.extraCount() / 2 + Math.min(COUNT, pool.extraCount());
    }

    /** The writer has found no space. Its segment may be a sparse file, to which a spare then gives way. */
    public void onWriteRefused() {
        SpareSegmentPool.Spare spare = pool.take(0);
        if (spare != null) {
            onOutOfSpace(new OutOfSpaceException("No room for the newest segment", null));
            discard();
            delete(spare);
            yieldedAtNs = threading.nanoTime();
            measure();
        }
    }

    private void onOutOfSpace(IOException failure) {
        lastFailure = failure;
        if (capacity.unallocated(0) > (long) LOW_SEGMENTS * segmentLength) {
            capacity.onQuotaReached();
        }
    }

    /** Whether the disk may have no room for a sparse file. */
    public boolean isSpaceLow() {
        return isSpaceLow;
    }

    private long unallocated() {
        return capacity.unallocated(filling == null || isWholeFileLeft ? 0 : filledLength);
    }

    private void measure() {
        long unallocated = unallocated();
        isSpaceLeft = unallocated > 0;
        // The usable space does not reflect quotas and reserved blocks.
        boolean isDenied = lastFailure instanceof OutOfSpaceException && pool.count() < wantedCount();
        isSpaceLow = isDenied || unallocated <= (long) LOW_SEGMENTS * segmentLength;
        long allocatedEnd = pool.allocatedEnd(segmentLength) + (isWholeFileLeft ? segmentLength : 0);
        capacity.update(logStart.getAsLong(), allocatedEnd, isDenied ? 0 : unallocated);
        if (wasFull != capacity.isFull()) {
            wasFull = !wasFull;
            if (wasFull) {
                LOGGER.warn(
                        "disk is full: directory={} spares={} required={}",
                        directory,
                        pool.count(),
                        capacity.requiredSpace());
            } else {
                LOGGER.info("disk has room again: directory={} spares={}", directory, pool.count());
            }
        }
    }

    /** Why the last attempt to make a spare failed, or null. */
    public IOException lastFailure() {
        return lastFailure;
    }

    /**
     * Performs one short step.
     *
     * @param isDiskBusy whether to postpone work that can wait
     * @return the nanoseconds until the next step, or {@link #NOTHING_TO_DO}
     */
    public long step(boolean isDiskBusy) {
        if (adjustExtraSpares()) {
            return 0;
        }
        if (filling != null && !isWholeFileLeft && pool.count() >= wantedCount()) {
            // Recycling has completed the reserve meanwhile.
            discard();
        }
        measure();
        if (filling == null) {
            long waitNs = untilNeeded();
            if (waitNs > 0) {
                return waitNs;
            }
        }
        if (isDiskBusy && !isSpaceLow && pool.count() >= pool.extraCount()) {
            return BUSY_NS;
        }
        try {
            fill();
            return 0;
        } catch (IOException e) {
            IOException failure = classifier.classify(e, ZEROS_LENGTH);
            errorCount = failure instanceof OutOfSpaceException ? 0 : errorCount + 1;
            boolean isFirst = lastFailure == null;
            // Space may have returned before the probe, so a waiting writer must not fail before a new file was tried.
            boolean isRepeated = errorCount > 0 && errorCount < WriteFailureClassifier.MAX_ATTEMPTS;
            if (errorCount == 0) {
                onOutOfSpace(failure);
            } else if (!isRepeated) {
                lastFailure = failure;
            }
            if (errorCount > 0) {
                // The pause does not grow, since the writer will soon need a spare.
                retry.onFailure(failure);
            } else if (isFirst && !wasFull) {
                LOGGER.warn(
                        "segment cannot be prepared: directory={} length={} filledLength={}",
                        directory,
                        segmentLength,
                        filledLength,
                        e);
            }
            // Failures other than lack of space surface when the writer needs the segment.
            discard();
            measure();
            return isRepeated ? 0 : RETRY_NS;
        }
    }

    /** The nanoseconds until the next check for a missing spare; 0 if one must be created now. */
    private long untilNeeded() {
        boolean wasComplete = isComplete;
        int count = pool.count();
        isComplete = count >= wantedCount();
        if (wasComplete && !isComplete) {
            incompleteAtNs = threading.nanoTime();
        }
        if (isComplete) {
            onSpareAvailable();
            return wasFull ? RETRY_NS : NOTHING_TO_DO;
        } else if (threading.nanoTime() - yieldedAtNs < RETRY_NS) {
            return RETRY_NS;
        } else if (!isSpaceLeft && !isWholeFileLeft) {
            lastFailure = new OutOfSpaceException("No room for another segment", null);
            return RETRY_NS;
        }
        return count <= pool.extraCount() || isSpaceLow
                ? 0
                : Math.max(0, incompleteAtNs + FILL_DELAY_NS - threading.nanoTime());
    }

    /** Writes and syncs zeros, so that later fsyncs of the file need not update metadata. */
    private void fill() throws IOException {
        if (filling == null) {
            filling = directory.open(PREPARED_FILE);
            filledLength = 0;
        }
        int end = Math.min(filledLength + BackgroundIoLimiter.MAX_REQUEST_LENGTH, segmentLength);
        limiter.run(end - filledLength, () -> fillTo(end));
        if (filledLength == segmentLength) {
            filling.close();
            filling = null;
            isWholeFileLeft = false;
            String name = pool.nextName();
            directory.rename(PREPARED_FILE, name);
            unsyncedName = name;
            directory.sync();
            unsyncedName = null;
            pool.add(new SpareSegmentPool.Spare(name, SegmentHeader.NO_FORMER));
            onSpareAvailable();
        }
    }

    private void onSpareAvailable() {
        errorCount = 0;
        lastFailure = null;
        retry.onSuccess();
    }

    private void fillTo(int end) throws IOException {
        while (filledLength < end) {
            int length = Math.min(ZEROS_LENGTH, end - filledLength);
            filling.write(filledLength, zeros.clear().limit(length));
            filledLength += length;
        }
        filling.force();
    }

    /** Keeps a full-size file for the next startup, when there may be no space for a new one. */
    public void close() {
        if (isWholeFileLeft) {
            closeFile();
        } else {
            discard();
        }
    }

    private void closeFile() {
        try {
            if (filling != null) {
                filling.close();
                filling = null;
            }
        } catch (IOException e) {
            LOGGER.warn("prepared segment cannot be closed: directory={} file={}", directory, PREPARED_FILE, e);
        }
    }

    /** Deletes the file that is being filled. */
    private void discard() {
        closeFile();
        isWholeFileLeft = false;
        String name = unsyncedName == null ? PREPARED_FILE : unsyncedName;
        unsyncedName = null;
        delete(name);
    }

    private void delete(SpareSegmentPool.Spare spare) {
        if (spare != null) {
            delete(spare.name());
        }
    }

    private void delete(String name) {
        try {
            if (directory.list().contains(name)) {
                directory.deleteGradually(name);
            }
        } catch (IOException e) {
            // The next attempt or startup reuses the file.
            LOGGER.debug("prepared segment cannot be deleted: directory={} file={}", directory, name, e);
        }
    }
}
