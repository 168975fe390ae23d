package io.epona.cluster.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps a node's heartbeats and streams alive from a second thread while the Raft thread waits for the disk. It does
 * so for the log's writes on a fast disk, for one that has stalled, and for snapshots, purges and the list of terms.
 *
 * <p>The Raft thread lends Aeron's driver and the consensus publications to {@link #tick} for the time of a wait, and
 * this object's lock takes them back. A wait that exceeds the limit silences the node, so that the others replace a
 * leader whose disk hangs.
 */
final class DiskWaitHeartbeats implements Executor {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A shorter wait delays no heartbeat by much, so a healthy node never runs Aeron on two threads. */
    private static final long MIN_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int LIMIT_IN_HEARTBEAT_TIMEOUTS = 2;

    private final NanoClock clock;
    private final long limitNs;
    private Runnable heartbeat = () -> {};
    private volatile long waitStartNs;
    private volatile boolean isWaiting;

    DiskWaitHeartbeats(NanoClock clock, int heartbeatTimeoutMs) {
        this.clock = clock;
        limitNs = LIMIT_IN_HEARTBEAT_TIMEOUTS * TimeUnit.MILLISECONDS.toNanos(heartbeatTimeoutMs);
    }

    /** Sets what a tick does during a wait. */
    synchronized void setHeartbeat(Runnable next) {
        heartbeat = next;
    }

    /** Runs work that may wait for the disk, on the Raft thread. It may use the driver only {@link #exclusively}. */
    int during(IntSupplier diskWork) {
        beginWait();
        try {
            return diskWork.getAsInt();
        } finally {
            endWait();
        }
    }

    void beginWait() {
        waitStartNs = clock.nanoTime();
        isWaiting = true;
    }

    synchronized void endWait() {
        isWaiting = false;
    }

    /** Like {@link #during}. */
    @Override
    public void execute(Runnable diskWork) {
        during(() -> {
            diskWork.run();
            return 0;
        });
    }

    synchronized <T> T exclusively(Supplier<T> driverCall) {
        return driverCall.get();
    }

    /** Called by the second thread, every {@link #TICK_NS}. */
    synchronized void tick() {
        if (isWaiting) {
            long waitedNs = clock.nanoTime() - waitStartNs;
            if (waitedNs >= MIN_WAIT_NS && waitedNs <= limitNs) {
                heartbeat.run();
            }
        }
    }
}
