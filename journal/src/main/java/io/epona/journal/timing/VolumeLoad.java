package io.epona.journal.timing;

import io.epona.journal.disk.DiskFile;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Measures whether commits saturate the volume: the log is being synced for much of the time, and it grows fast even
 * without compaction's copies. Neither suffices alone. One blocking sender keeps an fsync in progress on an idle disk,
 * and a high rate is no burden for a fast one.
 *
 * <p>Both figures are exponential moving averages. Thread-safe.
 */
public final class VolumeLoad {
    private static final double TIME_CONSTANT_NS = 0.5e9;

    /** Less than half, because a cluster's Raft log takes as much of the volume as the journal does. */
    private static final double BUSY_SYNC_SHARE = 1.0 / 3;

    private static final double BUSY_BYTES_PER_NS = 4 * 1024 * 1024 / 1e9;

    private final LongSupplier nanoTime;
    private long updatedNs;
    private int runningSyncCount;
    private double syncShare;
    private double bytesPerNs;

    /** The copies that have been appended, and not yet subtracted from a write. */
    private long discountedLength;

    public VolumeLoad(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        updatedNs = nanoTime.getAsLong();
    }

    /** Syncs a segment, and measures the time. */
    public void force(DiskFile segment) throws IOException {
        addRunningSyncs(1);
        try {
            segment.force();
        } finally {
            addRunningSyncs(-1);
        }
    }

    /** Counts fsyncs that have started or, if negative, ended. */
    public synchronized void addRunningSyncs(int count) {
        update();
        runningSyncCount += count;
    }

    /** Counts records that were written to the log. */
    public synchronized void onWritten(long length) {
        update();
        long copied = Math.min(length, discountedLength);
        discountedLength -= copied;
        bytesPerNs += (length - copied) / TIME_CONSTANT_NS;
    }

    /** Leaves this many bytes of the next writes out of the rate. */
    public synchronized void discount(long length) {
        discountedLength += length;
    }

    public synchronized boolean isBusy() {
        update();
        return syncShare >= BUSY_SYNC_SHARE && bytesPerNs >= BUSY_BYTES_PER_NS;
    }

    private void update() {
        long nowNs = nanoTime.getAsLong();
        double kept = Math.exp(Math.min(0, updatedNs - nowNs) / TIME_CONSTANT_NS);
        syncShare = syncShare * kept + (runningSyncCount > 0 ? 1 - kept : 0);
        bytesPerNs *= kept;
        updatedNs = nowNs;
    }
}
