package io.epona.cluster.log;

import io.epona.consensus.LogRecorder;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.timing.TypicalWriteTime;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Writes and syncs the Raft log with group commit: what the Raft thread appends during one write forms the next. At
 * most one write is unsynced at any time, and recovery relies on that.
 *
 * <p>The Raft thread calls the methods of {@link LogRecorder}. It does the write itself while the disk is fast, and
 * otherwise wakes the writer thread, which calls {@link #writeNext}. A failed write or fsync is never repeated.
 */
public final class RaftLogWriter implements LogRecorder {
    /**
     * Once a write has taken this long, the Raft thread waits for it as for one of its own. So the same rules cover
     * both kinds on a disk that stalls or hangs.
     */
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RaftLogFileSupply files;
    private final NanoClock clock;
    private final LongUnaryOperator onSync;
    private final Runnable wakeWriter;

    /** Held for a write and its fsync. It is fair, so that a Raft thread that waits gets its turn after one of them. */
    private final ReentrantLock disk = new ReentrantLock(true);

    // Guarded by disk
    private final TypicalWriteTime typicalTime = new TypicalWriteTime();
    private RaftLogWrite current = new RaftLogWrite();
    private DiskFile file;
    private long recordingId;
    private long key;
    private boolean isUnsynced;

    // Guarded by this
    private RaftLogWrite next = new RaftLogWrite();
    private int segmentLength;

    private volatile long syncedPosition;
    private volatile long writeStartNs;
    private volatile boolean isWriting;
    private volatile boolean isQuick = true;
    private volatile IOException failure;

    /** @param onSync is given the nanoseconds of each write with its fsync, and returns those that count */
    public RaftLogWriter(RaftLogFileSupply files, NanoClock clock, LongUnaryOperator onSync, Runnable wakeWriter) {
        this.files = files;
        this.clock = clock;
        this.onSync = onSync;
        this.wakeWriter = wakeWriter;
    }

    @Override
    public void open(long newRecordingId, long segmentBase, int newSegmentLength, long position) throws IOException {
        disk.lock();
        try {
            throwIfFailed();
            if (file != null) {
                throw new IOException("Raft log is being recorded already: position=" + syncedPosition);
            }
            key = files.key();
            file = files.open(newRecordingId, segmentBase, newSegmentLength);
            recordingId = newRecordingId;
            syncedPosition = position;
            synchronized (this) {
                segmentLength = newSegmentLength;
                next.reset(position, segmentBase + newSegmentLength);
            }
        } finally {
            disk.unlock();
        }
    }

    @Override
    public synchronized int room() {
        return next.room();
    }

    @Override
    public synchronized void append(DirectBuffer frames, int offset, int length) {
        next.append(frames, offset, length);
    }

    /** Whether frames wait for a write. Any thread. */
    public synchronized boolean hasWork() {
        return !next.isEmpty() && failure == null;
    }

    @Override
    public long flush() throws IOException {
        if (isWriting && clock.nanoTime() - writeStartNs > STALL_NS) {
            awaitWrite();
        }
        if (!isWriting && isQuick && hasWork() && disk.tryLock()) {
            try {
                writeNext();
            } finally {
                disk.unlock();
            }
        } else if (hasWork()) {
            wakeWriter.run();
        }
        throwIfFailed();
        return syncedPosition;
    }

    @Override
    public long awaitSynced() throws IOException {
        writeNext();
        throwIfFailed();
        return syncedPosition;
    }

    private void throwIfFailed() throws IOException {
        if (failure != null) {
            throw new IOException("Raft log cannot be written: cause=" + failure, failure);
        }
    }

    /** Waits for any write that is under way. Then writes and syncs the frames that wait. Any thread. */
    public void writeNext() {
        disk.lock();
        try {
            awaitWrite();
            beginWrite();
            awaitWrite();
        } finally {
            disk.unlock();
        }
    }

    /** The first half of {@link #writeNext}, which a simulation runs apart. Returns whether it has written. */
    public boolean beginWrite() {
        disk.lock();
        try {
            if (isUnsynced || !takeNext()) {
                return false;
            }
            writeStartNs = clock.nanoTime();
            isWriting = true;
            file.write(current.start() - (current.fileEnd() - segmentLength), current.seal(key));
            isUnsynced = true;
        } catch (IOException e) {
            fail(e);
        } finally {
            disk.unlock();
        }
        return failure == null;
    }

    private synchronized boolean takeNext() {
        if (!hasWork()) {
            return false;
        }
        RaftLogWrite taken = next;
        next = current;
        current = taken;
        next.reset(taken.end(), taken.fileEnd() + (taken.endsFile() ? segmentLength : 0));
        return true;
    }

    /** Returns when the write that was begun last is synced, or has failed. Any thread. */
    public void awaitWrite() {
        disk.lock();
        try {
            if (isUnsynced) {
                isUnsynced = false;
                sync();
            }
        } catch (IOException e) {
            fail(e);
        } finally {
            disk.unlock();
        }
    }

    private void sync() throws IOException {
        file.force();
        typicalTime.add(onSync.applyAsLong(clock.nanoTime() - writeStartNs));
        isQuick = typicalTime.isQuick();
        if (current.endsFile()) {
            // A replay from the end of the log expects the next file.
            file.close();
            file = files.open(recordingId, current.end(), segmentLength);
        }
        files.onWritten(
                current.end() - current.start(),
                current.endsFile() ? segmentLength : current.fileEnd() - current.end());
        isWriting = false;
        syncedPosition = current.end();
    }

    /** Stops all further writes. Any thread. */
    public void fail(IOException cause) {
        failure = cause;
        isWriting = false;
    }

    @Override
    public void close() {
        disk.lock();
        try {
            synchronized (this) {
                next.reset(0, 0);
            }
            awaitWrite();
            file.close();
        } catch (IOException e) {
            fail(e);
        } finally {
            file = null;
            disk.unlock();
        }
    }
}
