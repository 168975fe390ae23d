package io.epona.cluster;

import io.epona.broker.replica.ClusterView;
import java.util.concurrent.atomic.AtomicLong;

/** A node's counters across restarts of Aeron, for {@link ClusterView.Counters}. Thread-safe. */
final class ClusterNodeCounters {
    final AtomicLong elections = new AtomicLong();
    final AtomicLong resyncs = new AtomicLong();
    final AtomicLong copiedBytes = new AtomicLong();
    final AtomicLong totalBytes = new AtomicLong();

    ClusterView.Counters read(long droppedDatagrams) {
        long copied = copiedBytes.get();
        return new ClusterView.Counters(
                elections.get(), resyncs.get(), droppedDatagrams, copied, Math.max(copied, totalBytes.get()));
    }
}
