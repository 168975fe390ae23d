package io.epona.journal;

import static io.epona.journal.disk.DiskFile.PAGE_LENGTH;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.OutOfSpaceException;
import io.epona.journal.segment.JournalBatchChecksummer;
import io.epona.journal.segment.JournalGroupBoundaries;
import io.epona.journal.segment.JournalWriteBuffer;
import io.epona.journal.segment.RecoveredJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.timing.DurationHistogram;
import io.epona.journal.timing.FlightRecorderDetector;
import io.epona.journal.timing.JournalFsyncEvent;
import io.epona.journal.timing.JournalSegmentRollEvent;
import io.epona.journal.timing.JournalThreading;
import io.epona.journal.timing.TypicalWriteTime;
import io.epona.logging.AsyncLogger;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes and syncs what the owner publishes, with group commit: everything pending, up to a size limit, forms one
 * batch, and what accumulates meanwhile forms the next.
 *
 * <p>The owner calls {@link #publish}, {@link #writeInline}, {@link #close} and the volatile getters. All other state
 * belongs to the lock holder, which is the writer thread unless the owner writes inline. The thread parks when there is
 * nothing to write. Bytes before the published position belong to the writer, those after it to the owner; they
 * synchronize only through {@link JournalWriteBuffer#next()} and the published position.
 */
final class JournalWriter implements Runnable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalWriter.class);
    private static final long SPACE_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** An fsync is expected to be slow once more than one part in this many of a segment is unsynced. */
    private static final int LONG_SYNC_DIVISOR = 16;

    /**
     * The approximate maximum size of a batch. A larger one would not raise throughput, and clients waiting for its
     * first records can send more while the rest is written.
     */
    private static final int BATCH_LENGTH = 1024 * 1024;

    private final ByteBuffer zeroPage = ByteBuffer.allocateDirect(PAGE_LENGTH);
    private final Thread thread = new Thread(this, "epona-journal-writer");
    private final ReentrantLock writing = new ReentrantLock();
    private final SegmentFileMaintenanceThread maintenance;
    private final DurabilityListener listener;
    private final InstantSource clock;
    private final JournalThreading threading;
    private final JournalBatchChecksummer checksummer;
    private final long journalId;
    private final int segmentLength;

    private final JournalGroupBoundaries published;
    /** The position up to which an fsync is required; may be slightly ahead of the published position. */
    private volatile long syncTarget;

    /** A requested fsync that runs on the pipeline thread; null for none. */
    private volatile CompletableFuture<Void> delegatedSync;

    /** The end of the batch that waits for disk space, and may be written in part; 0 if none does. */
    private volatile long stalledTarget;

    private volatile long durablePosition;
    private volatile long writtenNs;
    private volatile long durableNs;
    private volatile boolean isParked;
    private volatile boolean isClosing;
    private volatile JournalFailedException failure;

    private JournalWriteBuffer head;
    private DiskFile file;
    private long segmentBase;
    private long segmentEnd;
    /** The position of the next byte; differs from {@link #endPosition} between two segments. */
    private long writePosition;
    /** End of the records written. */
    private long endPosition;

    private boolean endsWithCloseMarker;

    private final TypicalWriteTime timeWithSync = new TypicalWriteTime();
    private final TypicalWriteTime timeWithoutSync = new TypicalWriteTime();
    private final DurationHistogram syncTimes = new DurationHistogram();

    JournalWriter(
            JournalConfig config,
            RecoveredJournal journal,
            SegmentFileMaintenanceThread maintenance,
            JournalWriteBuffer first,
            DurabilityListener listener,
            JournalThreading threading) {
        this.threading = threading;
        this.maintenance = maintenance;
        this.listener = listener;
        clock = config.clock();
        journalId = journal.newest().journalId();
        checksummer = new JournalBatchChecksummer(journalId);
        head = first;
        file = journal.file();
        segmentLength = config.segmentLength();
        segmentBase = journal.newest().basePosition();
        segmentEnd = journal.newest().nextBasePosition();
        endsWithCloseMarker = journal.endsWithCloseMarker();
        writePosition = journal.endPosition();
        endPosition = writePosition;
        // An owner that exits without closing the journal is treated as having crashed.
        thread.setDaemon(true);
        published = new JournalGroupBoundaries(writePosition);
        syncTarget = writePosition;
        durablePosition = writePosition;
    }

    void start() {
        if (threading.isThreaded()) {
            thread.start();
        }
    }

    /** Unthreaded mode: writes the next batch, and returns whether there was one, and disk space for it. */
    boolean poll() {
        if (failure != null || !hasWork()) {
            return false;
        }
        try {
            writePublished();
        } catch (IOException e) {
            fail(e);
        }
        return stalledTarget == 0;
    }

    /** Wakes the thread if it waits for work. */
    void wake() {
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    /** Owner thread: publishes everything before a position, which is a group boundary. */
    void publish(long position, DurabilityLevel level) {
        if (level == DurabilityLevel.FSYNC) {
            // Set first, so that a thread that sees the position also sees that it needs an fsync.
            syncTarget = position;
        }
        published.add(position);
        wake();
    }

    /**
     * Owner thread: writes everything before a position inline and makes it durable, unless a write is in progress or
     * the disk has been slow.
     *
     * @return false if nothing was done
     */
    boolean writeInline(long position, DurabilityLevel level) {
        if (!writing.tryLock()) {
            return false;
        }
        try {
            boolean isSynced = level == DurabilityLevel.FSYNC || isSyncDue(position);
            TypicalWriteTime typical = isSynced ? timeWithSync : timeWithoutSync;
            // A buffer boundary may be a segment boundary, and rolling can take long.
            boolean isSlow = !typical.isQuick() || head.next() != null || maintenance.hasBackgroundSyncs();
            if (failure != null || stalledTarget != 0 || isSlow) {
                return false;
            }
            if (level == DurabilityLevel.FSYNC) {
                syncTarget = position;
            }
            published.add(position);
            return tryWork(position);
        } catch (IOException | RuntimeException | AssertionError e) {
            fail(e);
            LockSupport.unpark(thread);
            return false;
        } finally {
            writing.unlock();
        }
    }

    long publishedPosition() {
        return published.last();
    }

    long durablePosition() {
        return durablePosition;
    }

    /** The position up to which published records require an fsync. */
    long syncTarget() {
        return syncTarget;
    }

    DurationHistogram syncTimes() {
        return syncTimes;
    }

    long writtenNs() {
        return writtenNs;
    }

    long durableNs() {
        return durableNs;
    }

    boolean isWaitingForSpace() {
        return stalledTarget != 0;
    }

    /** Why the writer has stopped, or null. */
    JournalFailedException failure() {
        return failure;
    }

    /** Owner thread: makes everything published durable, marks the log as cleanly closed, and stops the thread. */
    void close() {
        isClosing = true;
        LockSupport.unpark(thread);
        if (!threading.isThreaded()) {
            run();
        }
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                // Keep waiting: releasing the files while the thread still writes them is worse than closing late.
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        try {
            while (awaitWork()) {
                writePublished();
                if (stalledTarget != 0 && !isClosing) {
                    LockSupport.parkNanos(this, SPACE_RETRY_NS);
                }
            }
            if (failure == null) {
                writeCloseMarker();
                file.close();
                maintenance.close();
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    private void writePublished() throws IOException {
        long target;
        writing.lock();
        try {
            long done = durablePosition;
            target = stalledTarget != 0 ? stalledTarget : published.take(done, batchLimit(done));
            if (failure != null) {
                return;
            }
            boolean hasSynced = takeDelegatedSync();
            if (target != done || isSyncDue(target) ? !tryWork(target) : !hasSynced) {
                return;
            }
        } finally {
            writing.unlock();
        }
        // Outside the lock: the notified owner may want to write the next batch inline.
        listener.onDurable(target);
    }

    /** On a full disk the next segment may depend on a drop, whose records must become durable without it. */
    private long batchLimit(long done) {
        return maintenance.isFull() ? Math.min(done + BATCH_LENGTH, segmentEnd) : done + BATCH_LENGTH;
    }

    /** @return false if the batch has to wait for disk space */
    private boolean tryWork(long target) throws IOException {
        try {
            doWork(target);
        } catch (OutOfSpaceException e) {
            if (isClosing || !listener.waitsForSpace()) {
                throw e;
            } else if (stalledTarget == 0) {
                LOGGER.error(
                        "journal waits for disk space, nothing is confirmed meanwhile: {}",
                        maintenance.describeSpace());
            }
            stalledTarget = target;
            maintenance.onWriteRefused(writePosition);
            if (maintenance.syncedGroupsPosition() < durablePosition) {
                // Dropped segments are removed only then.
                syncWritten();
            }
            return false;
        }
        if (stalledTarget != 0) {
            stalledTarget = 0;
            LOGGER.info("journal has disk space again: {}", maintenance.describeSpace());
        }
        return true;
    }

    /** Syncs all that is written, which may end within a group. */
    private void syncWritten() throws IOException {
        maintenance.awaitBackgroundSyncs();
        maintenance.load().force(file);
        maintenance.onSynced(endPosition, durablePosition);
    }

    private boolean hasWork() {
        long last = published.last();
        return last != durablePosition || isSyncDue(last) || hasDelegatedSyncEnded();
    }

    private boolean hasDelegatedSyncEnded() {
        CompletableFuture<Void> sync = delegatedSync;
        return sync != null && sync.isDone();
    }

    /** Returns whether the delegated fsync has succeeded since the last call, and throws if it has failed. */
    private boolean takeDelegatedSync() throws IOException {
        if (!hasDelegatedSyncEnded()) {
            return false;
        } else if (delegatedSync.isCompletedExceptionally()) {
            maintenance.awaitBackgroundSyncs();
        }
        delegatedSync = null;
        return true;
    }

    /** Whether something before a position waits to be synced. */
    private boolean isSyncDue(long position) {
        long synced = maintenance.syncedGroupsPosition();
        long requested = maintenance.requestedPosition();
        return isSyncAwaited(position) || requested > synced && requested <= position && delegatedSync == null;
    }

    /** Whether a record before a position is not durable without an fsync. */
    private boolean isSyncAwaited(long position) {
        return Math.min(syncTarget, position) > maintenance.syncedGroupsPosition();
    }

    /** Whether an fsync that is due is only for maintenance, and would hold up the next records for long. */
    private boolean shouldDelegateSync(long position) {
        return !isSyncAwaited(position)
                && delegatedSync == null
                && position - maintenance.syncedGroupsPosition() > head.segmentLength() / LONG_SYNC_DIVISOR;
    }

    /** @return false if the journal has failed, or is being closed and nothing is left to write */
    private boolean awaitWork() {
        while (!hasWork() && failure == null) {
            if (isClosing) {
                // Check again: the owner publishes before it closes.
                return hasWork();
            }
            isParked = true;
            // The owner publishes first and reads isParked second, so one of the two threads sees the other.
            if (!hasWork() && !isClosing && failure == null) {
                LockSupport.park(this);
            }
            isParked = false;
        }
        return failure == null;
    }

    private void doWork(long target) throws IOException {
        JournalFsyncEvent event = FlightRecorderDetector.isOn() ? JournalFsyncEvent.begun() : null;
        long startNs = threading.nanoTime();
        long start = durablePosition;
        boolean isDue = isSyncDue(target);
        // The first attempt may have begun a segment, whose header nothing else would sync.
        boolean isRetry = stalledTarget != 0;
        boolean isDelegated = isDue && !isRetry && shouldDelegateSync(target);
        boolean isSynced = isRetry || isDue && !isDelegated;
        endsWithCloseMarker &= writePosition == target;
        while (writePosition < target) {
            // Read the successor first: a buffer's end is final and visible only once it has one.
            JournalWriteBuffer next = head.next();
            long limit = next == null ? target : Math.min(target, head.endPosition());
            if (limit > writePosition) {
                write(limit, isSynced);
            }
            if (next != null && limit == head.endPosition()) {
                head = next;
                writePosition = next.basePosition();
            }
        }
        writtenNs = threading.nanoTime();
        if (isSynced) {
            maintenance.awaitBackgroundSyncs();
            // A failed force is never retried: the kernel may have dropped the dirty pages, and a second force could
            // report success for bytes that were lost.
            maintenance.load().force(file);
            maintenance.onSynced(target, target);
        } else if (isDelegated) {
            delegatedSync = maintenance.syncInBackground(file, target);
            delegatedSync.whenComplete((_, _) -> wake());
        }
        long nowNs = threading.nanoTime();
        durableNs = nowNs;
        durablePosition = target;
        measure(nowNs - startNs, isSynced);
        maintenance.onBatch(target - start, nowNs);
        if (event != null && isSynced) {
            event.end(target - start);
        }
    }

    private void measure(long spentNs, boolean isSynced) {
        if (isSynced) {
            timeWithSync.add(spentNs);
            syncTimes.add(spentNs);
        } else {
            timeWithoutSync.add(spentNs);
        }
    }

    private void write(long limit, boolean isSynced) throws IOException {
        if (head.segmentBase() != segmentBase) {
            roll(isSynced);
        }
        int offset = head.offset(writePosition);
        int end = head.offset(limit);
        ByteBuffer bytes = head.bytes();
        checksummer.seal(bytes, offset, end, writePosition, maintenance.syncedPosition());
        zeroLastPage(writePosition - segmentBase, limit - segmentBase);
        bytes.limit(end).position(offset);
        maintenance.classifier().write(file, writePosition - segmentBase, bytes);
        if (segmentEnd - segmentBase > segmentLength) {
            maintenance.onOversizedWritten(segmentEnd);
        }
        writePosition = limit;
        endPosition = limit;
    }

    /**
     * Overwrites the page in which a write will end, if it holds no records yet. A write to part of a page that is not
     * in the page cache makes the kernel read it first, which can take 50 ms behind the writeback of a segment.
     */
    private void zeroLastPage(long from, long to) throws IOException {
        long page = to & -PAGE_LENGTH;
        if (page >= from && page < to && page + PAGE_LENGTH <= head.segmentLength()) {
            maintenance.classifier().write(file, page, zeroPage.clear());
        }
    }

    /** Rolls to the segment of the head buffer. */
    private void roll(boolean isSynced) throws IOException {
        JournalSegmentRollEvent event = FlightRecorderDetector.isOn() ? JournalSegmentRollEvent.begun() : null;
        if (isSynced) {
            syncWritten();
        }
        DiskFile finished = file;
        file = maintenance.begin(new SegmentHeader(
                journalId,
                head.segmentBase(),
                endPosition,
                maintenance.syncedPosition(),
                head.segmentCreatedMs(),
                head.segmentLength(),
                SegmentHeader.NO_FORMER,
                head.startsWithOversized()));
        segmentBase = head.segmentBase();
        segmentEnd = segmentBase + head.segmentLength();
        if (!isSynced) {
            maintenance.syncHeaderInBackground(file);
        }
        if (maintenance.syncedPosition() >= endPosition) {
            finished.close();
        } else {
            maintenance.syncAndCloseInBackground(finished, endPosition, durablePosition);
        }
        if (event != null) {
            event.end(SegmentHeader.fileName(segmentBase));
        }
    }

    /**
     * Ends the log with a batch record that declares everything before it synced, so that later damage is not mistaken
     * for a torn tail.
     */
    private void writeCloseMarker() throws IOException {
        if (!endsWithCloseMarker) {
            maintenance.awaitBackgroundSyncs();
            if (maintenance.syncedPosition() < endPosition) {
                file.force();
            }
            ByteBuffer claim = checksummer.sealCloseMarker(endPosition, clock.millis());
            file.write(endPosition - segmentBase, claim);
            file.force();
        }
        maintenance.onSynced(endPosition, endPosition);
    }

    private void fail(Throwable cause) {
        JournalFailedException e = new JournalFailedException(
                "write or sync failed: segment=" + SegmentHeader.fileName(segmentBase) + " durablePosition="
                        + durablePosition,
                cause);
        failure = e;
        listener.onFailed(e);
        maintenance.abort();
        close(file, e);
    }

    private static void close(Closeable resource, JournalFailedException failure) {
        try {
            resource.close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }
}
