package io.epona.journal;

import io.epona.journal.disk.Disk;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.segment.RecoveredLog;
import io.epona.journal.segment.SegmentDrops;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SegmentReserve;
import io.epona.journal.segment.SparePool;
import io.epona.journal.timing.Scheduling;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that looks after segments, so that neither the writer nor the owner waits for that: it names the next
 * segment and keeps more files ready, syncs finished segments where the writer did not, drops old ones, and writes
 * checkpoints. All steps are short, and those that the writer may have to wait for come first.
 *
 * <p>The writer calls {@link #begin}, {@link #settle}, {@link #retire}, {@link #awaitRetired}, {@link #onSynced} and
 * {@link #onBatch}; any thread may call the others.
 */
final class SegmentPipeline {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentPipeline.class);

    /** A batch of this length or more keeps the disk busy, so that other work on it can wait. */
    private static final int BIG_BATCH_LENGTH = 128 * 1024;

    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** In place of the newest segment's base when its header is durable: no position is higher. */
    private static final long SETTLED = Long.MAX_VALUE;

    private final Disk disk;
    private final Scheduling scheduling;
    private final Thread thread = new Thread(this::run, "epona-journal-pipeline");
    private final LinkedBlockingDeque<Runnable> tasks = new LinkedBlockingDeque<>();
    private final SparePool pool;
    private final SegmentReserve reserve;
    private final SegmentDrops drops;
    private final NextSegment next;
    private final BackgroundSyncs syncs;

    private volatile Runnable syncRequested = () -> {};
    private volatile long requestedPosition;
    private volatile long syncedPosition;
    private volatile long syncedGroupsPosition;
    private volatile CheckpointTask checkpoint;
    private volatile long busyAtNs;
    /** Whether a task waits for a position to be synced, so that the writer has to wake this thread. */
    private volatile boolean hasWaiting;

    private volatile boolean hasEnded;
    private volatile State state = State.RUNNING;
    /** Base of the newest segment while its header may not be durable. */
    private volatile long unsettledBase = SETTLED;

    // Thread
    private final ArrayDeque<WaitingTask> waiting = new ArrayDeque<>();

    private enum State {
        RUNNING,
        CLOSING,
        ABORTING
    }

    private record WaitingTask(long position, Runnable task) {}

    /** @param log as recovery has left it, which is synced */
    SegmentPipeline(Disk disk, JournalConfig config, RecoveredLog log, Scheduling scheduling) {
        this.disk = disk;
        this.scheduling = scheduling;
        syncedPosition = log.endPosition();
        syncedGroupsPosition = syncedPosition;
        syncs = new BackgroundSyncs(disk, scheduling, this::poll);
        pool = new SparePool(log.spares());
        reserve = new SegmentReserve(disk, config.segmentLength(), pool, log.isWholeFileLeft(), scheduling);
        next = new NextSegment(disk, config, pool, reserve, log.newest(), () -> tasks.addFirst(this::prepareNext));
        drops = new SegmentDrops(
                disk, config.segmentLength(), config.spareSegments(), pool, this::requestSync, scheduling);
        busyAtNs = scheduling.nanoTime() - BUSY_NS;
        thread.setDaemon(true);
    }

    /** @param onSyncRequested wakes the writer */
    void start(Runnable onSyncRequested) {
        syncRequested = onSyncRequested;
        if (scheduling.isThreaded()) {
            thread.start();
        }
    }

    /** Without a thread: does one step; whether another is due at once. */
    boolean poll() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        return step() == 0;
    }

    boolean isFull() {
        return reserve.isFull();
    }

    /** Whether so much can be written besides another segment. */
    boolean hasRoomFor(long length) {
        return reserve.hasRoomFor(length);
    }

    /** How many of the files that are ready to become segments were one before. */
    int recycledSpareCount() {
        return pool.recycledCount();
    }

    /** How many files are ready to become segments. */
    int spareCount() {
        return pool.count();
    }

    /** 0 if the disk does not say. */
    long usableSpace() {
        try {
            return disk.usableSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    String describeSpace() {
        String usable;
        try {
            usable = Long.toString(disk.usableSpace());
        } catch (IOException e) {
            usable = e.toString();
        }
        return "directory=" + disk + " usableSpace=" + usable + " required=" + reserve.requiredSpace();
    }

    /** The position before which all records have been synced, by the writer or here; it may lie within a group. */
    long syncedPosition() {
        return syncedPosition;
    }

    /** The position before which all groups have been synced: recovery finds these whatever happens. */
    long syncedGroupsPosition() {
        return syncedGroupsPosition;
    }

    /**
     * Writer: the log has been synced up to a position.
     *
     * @param groupsPosition the last one known up to there that lies between two groups
     */
    void onSynced(long position, long groupsPosition) {
        advanceSynced(position, groupsPosition);
        if (position > unsettledBase) {
            onSettled();
        }
        if (hasWaiting) {
            tasks.add(() -> {});
        }
    }

    private void onSettled() {
        unsettledBase = SETTLED;
        next.allow();
    }

    private synchronized void advanceSynced(long position, long groupsPosition) {
        syncedPosition = Math.max(syncedPosition, position);
        syncedGroupsPosition = Math.max(syncedGroupsPosition, groupsPosition);
    }

    /** Writer: a batch has been written. */
    void onBatch(long length, long nowNs) {
        if (length >= BIG_BATCH_LENGTH) {
            busyAtNs = nowNs;
        }
    }

    /** Thread: has the writer sync the log up to a position, once the owner has flushed that, at whatever level. */
    void requestSync(long position) {
        if (position > requestedPosition) {
            requestedPosition = position;
            syncRequested.run();
        }
    }

    /** Up to where a sync is wanted, perhaps beyond what has been flushed. */
    long requestedPosition() {
        return requestedPosition;
    }

    /** Owner: has segments dropped, each once all before its target has been synced. */
    void drop(List<SegmentDrops.Dropped> segments) {
        hasWaiting = true;
        tasks.add(() -> segments.forEach(drops::add));
    }

    /** See {@link SegmentJournal#pinSegments}. */
    BooleanSupplier pinSegments() {
        BooleanSupplier release = drops.pin();
        return () -> release.getAsBoolean() && state == State.RUNNING;
    }

    /** Owner: a checkpoint begins, which is stopped if this thread ends first. */
    void begin(CheckpointTask newCheckpoint) {
        checkpoint = newCheckpoint;
        if (hasEnded) {
            newCheckpoint.stop(new IOException("journal has failed"));
        }
    }

    void execute(Runnable task) {
        tasks.add(task);
    }

    /** Thread: has all before a position synced, and runs something then. */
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
                next.giveBack();
            }
            if (checkpoint != null) {
                checkpoint.stop(state == State.CLOSING ? null : new IOException("journal has failed"));
            }
        } catch (InterruptedException e) {
            LOGGER.error("pipeline was interrupted: directory={}", disk, e);
        } catch (Throwable e) {
            LOGGER.error("pipeline has failed: directory={}", disk, e);
        } finally {
            hasEnded = true;
            syncs.failAll();
            next.end();
        }
    }

    private void runTask(long waitNs) throws InterruptedException {
        Runnable task =
                waitNs == SegmentReserve.NOTHING_TO_DO ? tasks.take() : tasks.poll(waitNs, TimeUnit.NANOSECONDS);
        if (task != null) {
            task.run();
        }
    }

    private long step() {
        // Giving up on a segment must not overlook room that is about to be made:
        // 1. The owner adds a task that drops segments.
        // 2. The writer finds no file for the next segment, and waits for one.
        // 3. This thread sees the writer wait, and only then looks for tasks: it finds that of step 1, or has done it.
        SegmentHeader urgent = next.urgent();
        if (!tasks.isEmpty()) {
            return 0;
        }
        long dropAgainNs = runSynced();
        long prepareAgainNs = prepareNext();
        long fillAgainNs = reserve.step(isBusy());
        if (fillAgainNs > 0 && prepareAgainNs > 0) {
            next.giveUp(urgent);
        }
        return Math.min(dropAgainNs, Math.min(prepareAgainNs, fillAgainNs));
    }

    /** Whether the disk should be left to others. */
    private boolean isBusy() {
        return next.urgent() == null && scheduling.nanoTime() - busyAtNs < BUSY_NS;
    }

    private long prepareNext() {
        drops.refill(syncedGroupsPosition);
        return next.step(isBusy());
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
        long againNs = drops.step(synced, reserve.isFull() || state == State.CLOSING);
        hasWaiting = !waiting.isEmpty() || drops.isWaiting();
        if (hasWaiting && synced != syncedGroupsPosition) {
            return 0;
        }
        return againNs;
    }

    /** Writer: begins the next segment. Its header is written, and durable once the file is forced. */
    DiskFile begin(SegmentHeader header) throws IOException {
        DiskFile file = next.begin(header, scheduling.isThreaded() ? null : this::poll);
        unsettledBase = header.basePosition();
        return file;
    }

    /**
     * Writer: has this thread force the header of the newest segment, since what is written behind it needs no sync.
     */
    void settle(DiskFile file) {
        syncs.addHeader(file);
        tasks.addFirst(this::settleNewest);
        if (hasEnded) {
            syncs.failAll();
        }
    }

    /**
     * Thread: forces the header of the newest segment, early, while there is little else in the file. Only then can the
     * next segment be prepared, which follows at once, before the writer needs it.
     */
    private void settleNewest() {
        syncs.syncHeader(this::onHeaderSynced, next::refuse);
    }

    private void onHeaderSynced() {
        onSettled();
        prepareNext();
    }

    /**
     * Syncs and closes a finished segment in the background, or closes it if this fails.
     *
     * @param endPosition where its records end
     * @param groupsPosition as for {@link #onSynced}
     */
    void retire(DiskFile file, long endPosition, long groupsPosition) throws IOException {
        syncs.addFinished(file, endPosition, groupsPosition);
        tasks.addFirst(this::syncOldest);
        if (hasEnded) {
            syncs.failAll();
        }
    }

    /**
     * Thread: syncs the oldest finished segment, whichever segment this task was added for. Tasks go to the front of
     * the line, so that of a newer segment may run first; the synced position must not pass one that has not been
     * synced.
     */
    private void syncOldest() {
        settleNewest();
        syncs.syncOldest(this::advanceSynced);
    }

    /** Whether something is being synced that a sync of the newest segment has to wait for. */
    boolean isRetiring() {
        return syncs.isPending();
    }

    /** Waits until what was retired has been synced, and what was to be settled. */
    void awaitRetired() throws IOException {
        syncs.awaitAll();
    }

    /** Does what may still be done, and waits for the thread to end. Spares stay for the next start. */
    void close() {
        end(State.CLOSING);
    }

    /** Leaves everything as it is, since the log has failed, and waits for the thread to end. */
    void abort() {
        end(State.ABORTING);
    }

    private void end(State last) {
        state = last;
        tasks.add(() -> {});
        if (!scheduling.isThreaded()) {
            run();
        }
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                // Its files are the next owner's as soon as this returns.
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
