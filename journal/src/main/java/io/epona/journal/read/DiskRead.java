package io.epona.journal.read;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** One background read, and the tasks that wait for it. Only {@link #claim} and {@link #run} are for reader threads. */
public final class DiskRead {
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private final LongSupplier nanoTime;
    private final Consumer<DiskRead> onEnded;

    private Work work;
    private int length;
    private Throwable failure;
    private long spentNs;
    private long endedNs;
    private boolean isDone;

    /** Null unless the read is awaited. */
    private Set<Runnable> parked;

    /** The part that blocks. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException;
    }

    DiskRead(LongSupplier nanoTime, Consumer<DiskRead> onEnded) {
        this.nanoTime = nanoTime;
        this.onEnded = onEnded;
    }

    void prepare(int newLength, Work newWork) {
        length = newLength;
        work = newWork;
    }

    /** About how many bytes are read. */
    public int length() {
        return length;
    }

    /** Returns true to the first caller only, which must then call {@link #run}. */
    public boolean claim() {
        return isClaimed.compareAndSet(false, true);
    }

    /** Reads, and passes the outcome to the journal's owner. */
    public void run() {
        long startNs = nanoTime.getAsLong();
        try {
            work.run();
        } catch (IOException | RuntimeException | OutOfMemoryError | InternalError e) {
            failure = e;
        }
        endedNs = nanoTime.getAsLong();
        spentNs = endedNs - startNs;
        onEnded.accept(this);
    }

    boolean isStarted() {
        return work != null;
    }

    /** Whether the owner has learned that the read has ended. */
    boolean isDone() {
        return isDone;
    }

    /** Null unless the read is done and has failed. */
    Throwable failure() {
        return isDone ? failure : null;
    }

    /** Whether the read is done, and failed longer ago than this. */
    boolean hasFailedBefore(long ageNs) {
        return failure() != null && nanoTime.getAsLong() - endedNs > ageNs;
    }

    long spentNs() {
        return spentNs;
    }

    boolean isAwaited() {
        return parked != null;
    }

    void markAwaited() {
        parked = new LinkedHashSet<>();
    }

    void park(Runnable task) {
        parked.add(task);
    }

    /** Marks the read as done, and returns the parked tasks. */
    Set<Runnable> finish() {
        isDone = true;
        Set<Runnable> tasks = parked == null ? Set.of() : parked;
        parked = null;
        return tasks;
    }
}
