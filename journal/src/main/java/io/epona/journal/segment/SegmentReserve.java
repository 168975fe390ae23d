package io.epona.journal.segment;

import io.epona.journal.disk.Disk;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.timing.Scheduling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@value #COUNT} spare segments ready, so that a disk that fills up can still take acknowledgements and what
 * reclaim copies; fills new files with zeros for that, a step at a time. The one that has been named as the next segment
 * counts as well: what matters is how many can be begun without room. Used by the pipeline's thread alone, except for
 * {@link #isFull()}.
 */
public final class SegmentReserve {
    public static final int COUNT = 2;

    /**
     * A spare in the making. One that a crash leaves behind is made one again if it is as long as it has to be, and
     * needs no room; else it is deleted.
     */
    public static final String PREPARED_FILE = "prepared.tmp";

    /** There is nothing to do until something happens. */
    public static final long NOTHING_TO_DO = Long.MAX_VALUE;

    public static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentReserve.class);
    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /**
     * When a segment begins, an old one is often dropped soon afterwards and becomes a spare. To write a file of zeros
     * meanwhile, and to delete it as one too many, would only keep the log from the disk.
     */
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int STEP_LENGTH = 1024 * 1024;
    private static final int ZEROS_LENGTH = 128 * 1024;
    private static final int MARGIN_FRACTION = 8;

    private final Disk disk;
    private final int segmentLength;
    private final SparePool pool;
    private final Scheduling scheduling;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_LENGTH);
    private DiskFile filling;
    private int filledLength;
    private boolean isComplete;
    /** When a spare was last found missing; at first nothing is waited for. */
    private long incompleteAtNs;

    /** There is a whole file that has to be filled again. */
    private boolean isWholeFileLeft;

    private IOException lastFailure;
    private volatile boolean isFull;

    /** @param isWholeFileLeft whether recovery has left {@link #PREPARED_FILE}, as long as a segment */
    public SegmentReserve(
            Disk disk, int segmentLength, SparePool pool, boolean isWholeFileLeft, Scheduling scheduling) {
        this.scheduling = scheduling;
        incompleteAtNs = scheduling.nanoTime() - PATIENCE_NS;
        this.isWholeFileLeft = isWholeFileLeft;
        this.disk = disk;
        this.segmentLength = segmentLength;
        this.pool = pool;
        isFull = pool.count() <= COUNT && !hasRoom(1);
    }

    public boolean isFull() {
        return isFull;
    }

    /** How much has to be usable for another segment. */
    public long requiredSpace() {
        return segmentLength + segmentLength / MARGIN_FRACTION;
    }

    /** Whether so many segments would find room. Any thread. */
    public boolean hasRoom(int segments) {
        return hasRoomFor((long) (segments - 1) * segmentLength);
    }

    /** Whether so much would find room, and another segment besides. Any thread. */
    public boolean hasRoomFor(long length) {
        try {
            return disk.usableSpace() >= length + requiredSpace();
        } catch (IOException e) {
            LOGGER.warn("usable space cannot be told: directory={}", disk, e);
            return true;
        }
    }

    /** Why the last attempt to make a spare failed, or null. */
    public IOException lastFailure() {
        return lastFailure;
    }

    /**
     * Does a bit of what is to be done.
     *
     * @param isDiskBusy whether to leave the disk to others if that can wait
     * @return after how many nanoseconds to go on, or {@link #NOTHING_TO_DO}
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
                        disk,
                        segmentLength,
                        filledLength,
                        e);
            }
            lastFailure = e;
            // Anything else than a want of space is found out by the writer, when it needs the segment.
            setFull(!hasRoom(1) || isOutOfSpace(e));
            discard();
            return RETRY_NS;
        }
    }

    /** After how many nanoseconds to look again whether another spare has to be made; 0: it has to be. */
    private long untilNeeded() {
        boolean wasComplete = isComplete;
        int count = pool.count();
        isComplete = count >= COUNT;
        if (wasComplete && !isComplete) {
            incompleteAtNs = scheduling.nanoTime();
        }
        setFull(count <= COUNT && !hasRoom(1));
        if (isFull && !isWholeFileLeft) {
            lastFailure = new IOException("No room for another segment");
            return RETRY_NS;
        }
        if (isComplete) {
            return isFull ? RETRY_NS : NOTHING_TO_DO;
        }
        return count == 0 ? 0 : Math.max(0, incompleteAtNs + PATIENCE_NS - scheduling.nanoTime());
    }

    /** There are quotas and reserved blocks that the usable space does not tell of. */
    private static boolean isOutOfSpace(IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("No space left") || message.contains("quota exceeded");
    }

    private void setFull(boolean isNowFull) {
        if (isNowFull != isFull) {
            isFull = isNowFull;
            if (isNowFull) {
                LOGGER.warn("disk is full: directory={} spares={} required={}", disk, pool.count(), requiredSpace());
            } else {
                LOGGER.info("disk has room again: directory={} spares={}", disk, pool.count());
            }
        }
    }

    /** Writes and forces zeros, so that no sync of what is written over them has to change metadata. */
    private void fill() throws IOException {
        if (filling == null) {
            filling = disk.open(PREPARED_FILE);
            filledLength = 0;
        }
        int end = Math.min(filledLength + STEP_LENGTH, segmentLength);
        while (filledLength < end) {
            int length = Math.min(ZEROS_LENGTH, end - filledLength);
            filling.write(filledLength, zeros.clear().limit(length));
            filledLength += length;
        }
        // Bit by bit, so that a sync of the writer never stands behind a whole segment.
        filling.force();
        if (filledLength == segmentLength) {
            filling.close();
            filling = null;
            isWholeFileLeft = false;
            String name = pool.nextName();
            disk.rename(PREPARED_FILE, name);
            disk.sync();
            pool.add(new SparePool.Spare(name, SegmentHeader.NO_FORMER));
            lastFailure = null;
        }
    }

    /** Leaves a whole file to the next start, since there may be no room for another then. */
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
            LOGGER.warn("prepared segment cannot be closed: directory={} file={}", disk, PREPARED_FILE, e);
        }
    }

    /** Gives up the file that is being filled. */
    private void discard() {
        closeFile();
        isWholeFileLeft = false;
        try {
            if (disk.list().contains(PREPARED_FILE)) {
                disk.delete(PREPARED_FILE);
            }
        } catch (IOException e) {
            LOGGER.warn("prepared segment cannot be deleted: directory={} file={}", disk, PREPARED_FILE, e);
        }
    }
}
