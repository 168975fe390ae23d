package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.timing.JournalThreading;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Keeps {@value #COUNT} preallocated spare segments, so that a full disk can still take acknowledgements and
 * compaction's copies. New files are zero-filled in small steps. The file already named as the next segment counts as a
 * spare, since what matters is how many segments can start without free space. Pipeline thread only, except for {@link
 * #isFull()}.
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

    private static final int STEP_LENGTH = 1024 * 1024;
    private static final int ZEROS_LENGTH = 128 * 1024;
    private static final int MARGIN_FRACTION = 8;

    private final StorageDirectory directory;
    private final int segmentLength;
    private final SpareSegmentPool pool;
    private final JournalThreading threading;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_LENGTH);
    private DiskFile filling;
    private int filledLength;
    private boolean isComplete;
    /** When a spare was last found missing. Initially there is no delay. */
    private long incompleteAtNs;

    /** Whether a full-size file exists that has to be zero-filled again. */
    private boolean isWholeFileLeft;

    private IOException lastFailure;
    private volatile boolean isFull;

    /** @param isWholeFileLeft whether recovery left a full-size {@link #PREPARED_FILE} */
    public DiskFullSegmentReserve(
            StorageDirectory directory,
            int segmentLength,
            SpareSegmentPool pool,
            boolean isWholeFileLeft,
            JournalThreading threading) {
        this.threading = threading;
        incompleteAtNs = threading.nanoTime() - FILL_DELAY_NS;
        this.isWholeFileLeft = isWholeFileLeft;
        this.directory = directory;
        this.segmentLength = segmentLength;
        this.pool = pool;
        isFull = pool.count() <= COUNT && !hasRoom(1);
    }

    public boolean isFull() {
        return isFull;
    }

    /** The free space required for another segment. */
    public long requiredSpace() {
        return segmentLength + segmentLength / MARGIN_FRACTION;
    }

    /** Whether the disk has space for this many segments. Any thread. */
    public boolean hasRoom(int segments) {
        return hasRoomFor((long) (segments - 1) * segmentLength);
    }

    /** Whether the disk has space for this many bytes plus another segment. Any thread. */
    public boolean hasRoomFor(long length) {
        try {
            return directory.usableSpace() >= length + requiredSpace();
        } catch (IOException e) {
            LOGGER.warn("cannot determine free disk space: directory={}", directory, e);
            return true;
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
        if (filling == null) {
            long waitNs = untilNeeded();
            if (waitNs > 0) {
                return waitNs;
            }
        }
        if (isDiskBusy) {
            return BUSY_NS;
        }
        try {
            fill();
            return 0;
        } catch (IOException e) {
            if (!isFull) {
                LOGGER.warn(
                        "segment cannot be prepared: directory={} length={} filledLength={}",
                        directory,
                        segmentLength,
                        filledLength,
                        e);
            }
            lastFailure = e;
            // Failures other than lack of space surface when the writer needs the segment.
            setFull(!hasRoom(1) || isOutOfSpace(e));
            discard();
            return RETRY_NS;
        }
    }

    /** The nanoseconds until the next check for a missing spare; 0 if one must be created now. */
    private long untilNeeded() {
        boolean wasComplete = isComplete;
        int count = pool.count();
        isComplete = count >= COUNT;
        if (wasComplete && !isComplete) {
            incompleteAtNs = threading.nanoTime();
        }
        setFull(count <= COUNT && !hasRoom(1));
        if (isFull && !isWholeFileLeft) {
            lastFailure = new IOException("No room for another segment");
            return RETRY_NS;
        }
        if (isComplete) {
            return isFull ? RETRY_NS : NOTHING_TO_DO;
        }
        return count == 0 ? 0 : Math.max(0, incompleteAtNs + FILL_DELAY_NS - threading.nanoTime());
    }

    /** The usable space does not reflect quotas and reserved blocks. */
    private static boolean isOutOfSpace(IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("No space left") || message.contains("quota exceeded");
    }

    private void setFull(boolean isNowFull) {
        if (isNowFull != isFull) {
            isFull = isNowFull;
            if (isNowFull) {
                LOGGER.warn(
                        "disk is full: directory={} spares={} required={}", directory, pool.count(), requiredSpace());
            } else {
                LOGGER.info("disk has room again: directory={} spares={}", directory, pool.count());
            }
        }
    }

    /** Writes and syncs zeros, so that later fsyncs of the file need not update metadata. */
    private void fill() throws IOException {
        if (filling == null) {
            filling = directory.open(PREPARED_FILE);
            filledLength = 0;
        }
        int end = Math.min(filledLength + STEP_LENGTH, segmentLength);
        while (filledLength < end) {
            int length = Math.min(ZEROS_LENGTH, end - filledLength);
            filling.write(filledLength, zeros.clear().limit(length));
            filledLength += length;
        }
        // Sync in small steps, so that the writer's fsync never queues behind a whole segment.
        filling.force();
        if (filledLength == segmentLength) {
            filling.close();
            filling = null;
            isWholeFileLeft = false;
            String name = pool.nextName();
            directory.rename(PREPARED_FILE, name);
            directory.sync();
            pool.add(new SpareSegmentPool.Spare(name, SegmentHeader.NO_FORMER));
            lastFailure = null;
        }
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
        try {
            if (directory.list().contains(PREPARED_FILE)) {
                directory.delete(PREPARED_FILE);
            }
        } catch (IOException e) {
            LOGGER.warn("prepared segment cannot be deleted: directory={} file={}", directory, PREPARED_FILE, e);
        }
    }
}
