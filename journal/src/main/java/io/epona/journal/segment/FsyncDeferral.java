package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.timing.JournalThreading;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a journal whose owner can replay its unsynced records, as a cluster node can from its Raft log, syncs them of its
 * own accord. While the log is short and grows fast it does not: each segment is then likely to be dropped while it is only in the
 * page cache. Otherwise it syncs in small increments. No confirmation waits for these fsyncs, but confirmations wait for those
 * of the Raft log, which would queue behind a large one for as long as the disk takes to write it.
 *
 * <p>The writer calls {@link #onWritten}; any thread may call the other methods.
 */
public final class FsyncDeferral {
    /** A log is fast if it grows by one part in {@value #STEPS_PER_SEGMENT} of a segment in this time. */
    public static final long STEP_NS = TimeUnit.SECONDS.toNanos(1);

    /** With this much free space, a log may use sparse files and leave parts of them unused, so that it can skip fsyncs. */
    public static final long PLENTY_OF_SPACE = 1L << 30;

    private static final int STEPS_PER_SEGMENT = 64;
    private static final int INCREMENT = 1024 * 1024;

    /** Up to this much is synced at once. */
    private static final int MAX_UNPACED_LENGTH = 4 * INCREMENT;

    /** With larger segments, an fsync that cannot be deferred would hold up the writer for too long. */
    private static final int MAX_SEGMENT_LENGTH = 64 * 1024 * 1024;

    private final StorageDirectory directory;
    private final JournalCapacity capacity;
    private final JournalThreading threading;
    private final boolean isReplayable;
    private final int segmentLength;

    private volatile long logStart;
    private volatile long stepNs;
    private volatile boolean wasStepFast;
    private volatile boolean isDeferring;

    // Writer thread
    private long stepPosition;
    private long requestedPosition;

    /** @param isReplayable false for a journal that leaves all fsyncs to its owner and to the end of a segment */
    public FsyncDeferral(
            StorageDirectory directory,
            int segmentLength,
            RecoveredJournal journal,
            JournalCapacity capacity,
            boolean isReplayable,
            JournalThreading threading) {
        this.directory = directory;
        this.segmentLength = segmentLength;
        this.capacity = capacity;
        this.isReplayable = isReplayable;
        this.threading = threading;
        logStart = journal.segments().get(0).basePosition();
        stepPosition = journal.endPosition();
        requestedPosition = stepPosition;
        stepNs = threading.nanoTime();
    }

    /** The owner has dropped the segments before a position. */
    public void onDropped(long position) {
        logStart = position;
    }

    /** Returns whether the log should be synced up to this position, which it has just reached. */
    public boolean onWritten(long position, long nowNs) {
        if (!isReplayable) {
            return false;
        }
        boolean wasDeferring = isDeferring;
        if (position - stepPosition >= segmentLength / STEPS_PER_SEGMENT) {
            boolean isShort = position - logStart <= segmentLength + segmentLength / 2L;
            wasStepFast = nowNs - stepNs < STEP_NS && segmentLength <= MAX_SEGMENT_LENGTH;
            isDeferring = isShort && wasStepFast;
            stepPosition = position;
            stepNs = nowNs;
        }
        boolean isDue = !isDeferring && (wasDeferring || position - requestedPosition >= INCREMENT);
        if (isDue) {
            requestedPosition = position;
        }
        return isDue;
    }

    /** Whether a segment that is finished now should wait for its drop instead of being synced. */
    public boolean isDeferring() {
        return isDeferring && isLogFast();
    }

    /** Whether fsyncs would be deferred if the log were short. */
    public boolean isLogFast() {
        return wasStepFast && threading.nanoTime() - stepNs < STEP_NS;
    }

    /**
     * Syncs a segment's file. If much was deferred, writes it to the disk in increments first.
     *
     * @param from the position up to which the log is synced
     * @param to the position up to which it is written
     */
    public void force(DiskFile file, long base, long from, long to) throws IOException {
        long start = Math.max(from, base) - base;
        // On a copy-on-write file system, the increments need space.
        if (isReplayable && to - base - start > MAX_UNPACED_LENGTH && !capacity.isFull()) {
            directory.writeBack(SegmentHeader.fileName(base), start, to - base, INCREMENT);
        }
        file.force();
    }
}
