package io.epona.cluster.base;

import io.epona.broker.replica.ClusterView;
import java.util.concurrent.atomic.AtomicLong;

/** A node's counters across restarts of Aeron. Thread-safe. */
public final class ClusterNodeCounters {
    public final AtomicLong elections = new AtomicLong();
    public final AtomicLong resyncs = new AtomicLong();
    public final AtomicLong copiedBytes = new AtomicLong();
    public final AtomicLong totalBytes = new AtomicLong();

    public final RaftLogSyncTimes syncTimes = new RaftLogSyncTimes();

    public ClusterView.Counters read(long droppedDatagrams) {
        long copied = copiedBytes.get();
        return new ClusterView.Counters(
                elections.get(), resyncs.get(), droppedDatagrams, copied, Math.max(copied, totalBytes.get()));
    }
}
