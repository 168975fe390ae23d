package io.epona.journal;

import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.disk.WriteFailureClassifier;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.segment.BackgroundSegmentFsyncs;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalCapacity;
import io.epona.journal.segment.JournalSegmentRecycler;
import io.epona.journal.segment.RecoveredJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.journal.timing.JournalThreading;
import io.epona.journal.timing.VolumeLoad;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The background thread that maintains segment files, so that neither the writer nor the owner waits for that. It
 * prepares the next segment and spare files, syncs finished segments that the writer did not, drops old ones, and
 * writes checkpoints. All steps are short, and those that the writer may wait for come first.
 *
 * <p>The writer calls {@link #begin}, {@link #syncHeaderInBackground}, {@link #syncAndCloseInBackground},
 * {@link #awaitBackgroundSyncs}, {@link #onSynced} and {@link #onBatch}; any thread may call the others.
 */
final class SegmentFileMaintenanceThread {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SegmentFileMaintenanceThread.class);

    /** Zero-filling is not worth its bandwidth while batches have this size: it only speeds up short fsyncs. */
    private static final int BIG_BATCH_LENGTH = 128 * 1024;

    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** On a saturated volume one batch may outlast {@link #BUSY_NS}, which is no pause to zero-fill in. */
    private static final long SATURATED_BUSY_NS = TimeUnit.SECONDS.toNanos(1);

    /** Replaces the newest segment's base once its header is durable; no position is higher. */
    private static final long HEADER_DURABLE = Long.MAX_VALUE;

    private final StorageDirectory directory;
    private final JournalThreading threading;
    private final Thread thread = new Thread(this::run, "epona-journal-pipeline");
    private final LinkedBlockingDeque<Runnable> tasks = new LinkedBlockingDeque<>();
    private final SpareSegmentPool pool;
    private final JournalCapacity capacity;
    private final WriteFailureClassifier classifier;
    private final DiskFullSegmentReserve reserve;
    private final JournalSegmentRecycler recycler;
    private final NextJournalSegmentPreparer next;
    private final BackgroundSegmentFsyncs fsyncs;
    private final VolumeLoad load;
    private final BackgroundIoLimiter limiter;
    private final BackgroundJobs jobs;

    private volatile Runnable syncRequested = () -> {};
    private volatile long requestedPosition;
    private volatile long syncedPosition;
    private volatile long syncedGroupsPosition;
    private volatile BackgroundCheckpointWriter checkpoint;
    private volatile long busyAtNs;
    /** Whether a task waits for a position to be synced, so that the writer has to wake this thread. */
    private volatile boolean hasWaiting;

    private volatile boolean hasEnded;
    private volatile State state = State.RUNNING;
    /** Base of the newest segment while its header may not be durable. */
    private volatile long unsyncedHeaderBase = HEADER_DURABLE;

    private volatile long keptPosition = Long.MAX_VALUE;

    // Writer thread
    private long refusedPosition = -1;

    // Owner thread
    private boolean areExtraSparesWanted;

    // Pipeline thread
    private final ArrayDeque<WaitingTask> waiting = new ArrayDeque<>();

    private enum State {
        RUNNING,
        CLOSING,
        ABORTING
    }

    private record WaitingTask(long position, Runnable task) {}

    /** @param journal the recovered log, which is synced */
    SegmentFileMaintenanceThread(
            StorageDirectory directory,
            JournalConfig config,
            RecoveredJournal journal,
            JournalCapacity capacity,
            JournalThreading threading) {
        this.directory = directory;
        this.capacity = capacity;
        this.threading = threading;
        syncedPosition = journal.endPosition();
        syncedGroupsPosition = syncedPosition;
        jobs = new BackgroundJobs(threading.clock());
        load = new VolumeLoad(threading.clock());
        limiter = new BackgroundIoLimiter(load::isBusy);
        fsyncs = new BackgroundSegmentFsyncs(directory, load, threading, this::poll);
        pool = new SpareSegmentPool(journal.spares(), journal.newest().nextBasePosition());
        int length = config.segmentLength();
        long start = journal.segments().getFirst().basePosition();
        recycler = new JournalSegmentRecycler(
                directory, limiter, length, config.spareSegments(), pool, start, this::requestSync, jobs, threading);
        classifier = new WriteFailureClassifier(directory, threading::nanoTime);
        reserve = new DiskFullSegmentReserve(
                directory,
                limiter,
                length,
                pool,
                capacity,
                classifier,
                recycler::logStart,
                journal.isWholeFileLeft(),
                jobs,
                threading);
        next = new NextJournalSegmentPreparer(
                directory,
                config,
                pool,
                reserve,
                capacity,
                classifier,
                journal.newest(),
                jobs,
                () -> tasks.addFirst(this::prepareNext));
        busyAtNs = threading.nanoTime() - SATURATED_BUSY_NS;
        thread.setDaemon(true);
    }

    /** @param onSyncRequested wakes the writer */
    void start(Runnable onSyncRequested) {
        syncRequested = onSyncRequested;
        if (threading.isThreaded()) {
            thread.start();
        }
    }

    /** Unthreaded mode: performs one step, and returns whether another is due immediately. */
    boolean poll() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        return step() == 0;
    }

    /** See {@link JournalCapacity#isFull}. */
    boolean isFull() {
        return capacity.isFull();
    }

    /** See {@link JournalCapacity#hasRoomForFile}. */
    boolean hasRoomForFile(long length) {
        return capacity.hasRoomForFile(length);
    }

    /** The number of spare files that are recycled segments. */
    int recycledSpareCount() {
        return pool.recycledCount();
    }

    /** The number of spare files. */
    int spareCount() {
        return pool.count();
    }

    /** Returns 0 if the file system cannot be queried. */
    long usableSpace() {
        try {
            return directory.usableSpace();
        } catch (IOException _) {
            return 0;
        }
    }

    BackgroundJobs jobs() {
        return jobs;
    }

    VolumeLoad load() {
        return load;
    }

    BackgroundIoLimiter limiter() {
        return limiter;
    }

    WriteFailureClassifier classifier() {
        return classifier;
    }

    String describeSpace() {
        String usable;
        try {
            usable = Long.toString(directory.usableSpace());
        } catch (IOException e) {
            usable = e.toString();
        }
        return "directory=" + directory + " usableSpace=" + usable + " required=" + capacity.requiredSpace();
    }

    /** The position before which all records have been synced, by the writer or here; it may lie within a group. */
    long syncedPosition() {
        return syncedPosition;
    }

    /** The position before which all groups are synced, so that recovery is guaranteed to find them. */
    long syncedGroupsPosition() {
        return syncedGroupsPosition;
    }

    /**
     * Writer thread: the log has been synced up to a position.
     *
     * @param groupsPosition the last known group boundary at or before it
     */
    void onSynced(long position, long groupsPosition) {
        advanceSynced(position, groupsPosition);
        if (position > unsyncedHeaderBase) {
            onHeaderDurable();
        }
        if (hasWaiting) {
            tasks.add(() -> {});
        }
    }

    private void onHeaderDurable() {
        unsyncedHeaderBase = HEADER_DURABLE;
        next.allow();
    }

    private synchronized void advanceSynced(long position, long groupsPosition) {
        syncedPosition = Math.max(syncedPosition, position);
        syncedGroupsPosition = Math.max(syncedGroupsPosition, groupsPosition);
    }

    /** Writer thread: a batch has been written. */
    void onBatch(long length, long nowNs) {
        load.onWritten(length);
        if (length >= BIG_BATCH_LENGTH) {
            busyAtNs = nowNs;
        }
    }

    /** Writer thread: the newest segment, which is larger than a spare and ends here, has taken its disk space. */
    void onOversizedWritten(long segmentEnd) {
        if (pool.onAllocated(segmentEnd)) {
            tasks.add(() -> {});
        }
    }

    /** Any thread: makes the writer sync the log up to a position once the owner has flushed it, at any level. */
    synchronized void requestSync(long position) {
        if (position > requestedPosition) {
            requestedPosition = position;
            syncRequested.run();
        }
    }

    /** The position up to which an fsync is requested; may be beyond what has been flushed. */
    long requestedPosition() {
        return requestedPosition;
    }

    /** Owner thread: queues segments to be dropped, each once the log is synced up to its target. */
    void drop(List<JournalSegmentRecycler.DroppedSegment> segments) {
        hasWaiting = true;
        tasks.add(() -> {
            updateKeptFiles();
            segments.forEach(recycler::add);
        });
    }

    /** Owner thread. See {@link Journal#keepFilesFor}. */
    void keepFilesFor(long position) {
        if (position != keptPosition) {
            keptPosition = position;
            tasks.add(() -> {});
        }
    }

    /** Owner thread. See {@link Journal#keepExtraSpares}. */
    boolean keepExtraSpares(boolean areWanted) {
        // Filling them would take a saturated volume's bandwidth from the log.
        if (areWanted != areExtraSparesWanted && !(areWanted && load.isBusy())) {
            areExtraSparesWanted = areWanted;
            tasks.add(() -> reserve.setExtraSpares(areWanted));
        }
        return reserve.hasExtraSpares();
    }

    /** Writer thread: the disk has no room at a position. If one spare's space does not help there, no more would. */
    void onWriteRefused(long position) {
        if (pool.extraCount() > 0 && position != refusedPosition) {
            refusedPosition = position;
            tasks.add(reserve::onWriteRefused);
        }
    }

    private void updateKeptFiles() {
        recycler.keepDroppedAfter(capacity.isNearlyFull() ? Long.MAX_VALUE : keptPosition);
    }

    /** See {@link SegmentJournal#pinSegments}. */
    BooleanSupplier pinSegments() {
        BooleanSupplier release = recycler.pin();
        return () -> release.getAsBoolean() && state == State.RUNNING;
    }

    boolean areSegmentsPinned() {
        return recycler.isPinned();
    }

    /** Owner thread: registers a new checkpoint, which is aborted if the pipeline stops first. */
    void begin(BackgroundCheckpointWriter newCheckpoint) {
        checkpoint = newCheckpoint;
        if (hasEnded) {
            newCheckpoint.stop(new IOException("journal has failed"));
        }
    }

    void execute(Runnable task) {
        tasks.add(task);
    }

    /** Pipeline thread: requests an fsync up to a position, and runs a task after it. */
    void whenSynced(long position, Runnable task) {
        hasWaiting = true;
        waiting.add(new WaitingTask(position, task));
        requestSync(position);
    }

    private void run() {
        try {
            long waitNs = 0;
            while (state == State.RUNNING || state == State.CLOSING && !tasks.isEmpty()) {
                runTask(waitNs);
                waitNs = state == State.RUNNING ? step() : 0;
            }
            if (state == State.CLOSING) {
                runSynced();
            }
            reserve.close();
            if (state == State.CLOSING) {
                next.returnToPool();
            }
            if (checkpoint != null) {
                checkpoint.stop(state == State.CLOSING ? null : new IOException("journal has failed"));
            }
        } catch (Throwable e) {
            // Its state is unknown, and may include a failed fsync. The journal fails when it needs the next segment.
            LOGGER.error("pipeline has failed: directory={}", directory, e);
            jobs.onStopped("segment pipeline", e);
        } finally {
            hasEnded = true;
            fsyncs.failAll();
            next.end();
        }
        if (state == State.RUNNING && checkpoint != null) {
            checkpoint.stop(new IOException("journal has failed"));
        }
    }

    private void runTask(long waitNs) throws InterruptedException {
        Runnable task = waitNs == DiskFullSegmentReserve.NOTHING_TO_DO
                ? tasks.take()
                : tasks.poll(waitNs, TimeUnit.NANOSECONDS);
        if (task != null) {
            task.run();
        }
    }

    private long step() {
        // Giving up on a segment must not overlook room that is about to be made:
        // 1. The owner adds a task that drops segments.
        // 2. The writer finds no file for the next segment, and waits for one.
        // 3. This thread sees the writer wait, and only then looks for tasks: it finds that of step 1, or has done it.
        SegmentHeader urgent = next.awaitedHeader();
        if (!tasks.isEmpty()) {
            return 0;
        }
        long dropAgainNs = runSynced();
        long prepareAgainNs = prepareNext();
        long fillAgainNs = reserve.step(isBusy());
        if (!recycler.isWaiting()) {
            // The reserve has just measured the free space, which the kept files may have to give back.
            updateKeptFiles();
            if (recycler.isWaiting()) {
                return 0;
            }
        }
        if (fillAgainNs > 0 && prepareAgainNs > 0) {
            next.giveUp(urgent);
        }
        return Math.min(dropAgainNs, Math.min(prepareAgainNs, fillAgainNs));
    }

    /** Whether the next segment should be a sparse file rather than a zero-filled one. */
    private boolean isBusy() {
        return next.awaitedHeader() == null
                && threading.nanoTime() - busyAtNs < (load.isBusy() ? SATURATED_BUSY_NS : BUSY_NS);
    }

    private long prepareNext() {
        recycler.refill(syncedGroupsPosition);
        return next.step(isBusy() && !reserve.isSpaceLow());
    }

    private long runSynced() {
        hasWaiting = true;
        long synced = syncedGroupsPosition;
        waiting.removeIf(task -> {
            if (task.position > synced) {
                return false;
            }
            task.task.run();
            return true;
        });
        updateKeptFiles();
        recycler.setNearlyFull(capacity.isNearlyFull());
        long againNs = recycler.step(synced, capacity.isFull() || state == State.CLOSING);
        hasWaiting = !waiting.isEmpty() || recycler.isWaiting();
        if (hasWaiting && synced != syncedGroupsPosition) {
            return 0;
        }
        return againNs;
    }

    /** Writer thread: starts the next segment. Its header is written, and is durable once the file is synced. */
    DiskFile begin(SegmentHeader header) throws IOException {
        DiskFile file = next.begin(header, threading.isThreaded() ? null : this::poll);
        unsyncedHeaderBase = header.basePosition();
        return file;
    }

    /** Writer thread: delegates the fsync of the newest segment's header, because the records after it need none. */
    void syncHeaderInBackground(DiskFile file) {
        fsyncs.addHeader(file);
        tasks.addFirst(this::syncNewestHeader);
        if (hasEnded) {
            fsyncs.failAll();
        }
    }

    /**
     * Pipeline thread: syncs the newest segment's header early, while the file holds little else. Only then can the
     * next segment be prepared, which follows immediately, before the writer needs it.
     */
    private void syncNewestHeader() {
        fsyncs.syncHeader(this::onHeaderSynced, next::failPermanently);
    }

    private void onHeaderSynced() {
        onHeaderDurable();
        prepareNext();
    }

    /**
     * Syncs and closes a finished segment in the background. Closes it if this call fails.
     *
     * @param endPosition the end of its records
     * @param groupsPosition see {@link #onSynced}
     */
    void syncAndCloseInBackground(DiskFile file, long endPosition, long groupsPosition) throws IOException {
        fsyncs.addFinished(file, endPosition, groupsPosition);
        scheduleSync();
    }

    /** Syncs the newest segment up to a group boundary in the background. */
    CompletableFuture<Void> syncInBackground(DiskFile file, long position) {
        CompletableFuture<Void> done = fsyncs.addUnfinished(file, position);
        scheduleSync();
        return done;
    }

    private void scheduleSync() {
        tasks.addFirst(this::syncOldest);
        if (hasEnded) {
            fsyncs.failAll();
        }
    }

    /**
     * Pipeline thread: runs the oldest pending fsync, whichever segment this task was added for. Tasks are added at
     * the front of the queue, so a newer segment's task may run first, and the synced position must not pass an
     * unsynced segment.
     */
    private void syncOldest() {
        syncNewestHeader();
        fsyncs.syncOldest(this::advanceSynced);
    }

    /** Whether a background fsync is pending that an fsync of the newest segment must wait for. */
    boolean hasBackgroundSyncs() {
        return fsyncs.isPending();
    }

    /** Waits for the background fsyncs of finished segments and of the newest header. */
    void awaitBackgroundSyncs() throws IOException {
        fsyncs.awaitAll();
    }

    /** Completes the remaining tasks and waits for the thread to stop. Spares are kept for the next startup. */
    void close() {
        end(State.CLOSING);
    }

    /** Stops without further changes, because the log has failed, and waits for the thread. */
    void abort() {
        end(State.ABORTING);
    }

    private void end(State last) {
        state = last;
        tasks.add(() -> {});
        if (!threading.isThreaded()) {
            run();
        }
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                // Keep waiting: another owner may use the files as soon as this returns.
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
