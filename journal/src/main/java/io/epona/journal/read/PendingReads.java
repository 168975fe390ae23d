package io.epona.journal.read;

import io.epona.journal.timing.DurationHistogram;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** Starts one owner's background reads, and resumes the tasks that wait for them. Owner thread only. */
public final class PendingReads {
    private final Executor owner;
    private final ReadExecutor executor;
    private final LongSupplier nanoTime;
    private final Queue<DiskRead> ended = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isPollScheduled = new AtomicBoolean();
    private final DurationHistogram times = new DurationHistogram();

    private Runnable afterPoll = () -> {};
    private DiskRead lastMissed;
    private volatile long missCount;
    private volatile long readBytes;
    private volatile boolean isClosed;

    /** @param owner runs a task on the owner's thread; reader threads call it too */
    public PendingReads(Executor owner, ReadExecutor executor, LongSupplier nanoTime) {
        this.owner = owner;
        this.executor = executor;
        this.nanoTime = nanoTime;
    }

    /** Sets a task that runs after the parked ones, and thus sees the reads that those have asked for. */
    void afterEachPoll(Runnable task) {
        afterPoll = task;
    }

    /** Creates a read that can be awaited before it is started. */
    DiskRead newRead() {
        return new DiskRead(nanoTime, this::onEnded);
    }

    public DiskRead start(int length, DiskRead.Work work) {
        DiskRead read = newRead();
        start(read, length, work);
        return read;
    }

    void start(DiskRead read, int length, DiskRead.Work work) {
        read.prepare(length, work);
        executor.submit(read, read.isAwaited());
    }

    /** Whether a read is done. If not, it is the one that {@link #park} waits for. */
    public boolean await(DiskRead read) {
        if (read.isDone()) {
            return true;
        } else if (!read.isAwaited()) {
            missCount++;
            read.markAwaited();
            if (read.isStarted()) {
                executor.submit(read, true);
            }
        }
        lastMissed = read;
        return false;
    }

    /** Runs a task once the read that was last awaited in vain is done. */
    public void park(Runnable task) {
        if (lastMissed == null) {
            owner.execute(task);
        } else {
            lastMissed.park(task);
        }
    }

    private void onEnded(DiskRead read) {
        ended.add(read);
        requestPoll();
    }

    /** Any thread. */
    void requestPoll() {
        if (!isClosed && isPollScheduled.compareAndSet(false, true)) {
            try {
                owner.execute(this::poll);
            } catch (RejectedExecutionException _) {
                // The owner has stopped, so nobody waits any more.
                isClosed = true;
            }
        }
    }

    private void poll() {
        if (isClosed) {
            return;
        }
        isPollScheduled.set(false);
        lastMissed = null;
        Set<Runnable> resumed = new LinkedHashSet<>();
        for (DiskRead read = ended.poll(); read != null; read = ended.poll()) {
            times.add(read.spentNs());
            readBytes += read.length();
            resumed.addAll(read.finish());
        }
        resumed.forEach(Runnable::run);
        afterPoll.run();
    }

    /** Any thread. */
    public ReadStatistics statistics() {
        return new ReadStatistics(times, missCount, readBytes);
    }

    /** No parked task runs after this. */
    public void close() {
        isClosed = true;
        executor.close();
    }
}
