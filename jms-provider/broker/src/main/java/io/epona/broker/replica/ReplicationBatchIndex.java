package io.epona.broker.replica;

import java.util.ArrayDeque;

/**
 * A sparse index from batch ids to positions in this node's journal. Positions differ between nodes and batch ids do
 * not, so the leader names a batch when it drops the start of the log. Not thread-safe.
 */
final class ReplicationBatchIndex {
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final int spacing;

    private record Sample(BatchId batchId, long position) {}

    /** @param spacing the minimum distance between two entries, in bytes */
    ReplicationBatchIndex(int spacing) {
        this.spacing = spacing;
    }

    /** Records the end position of the newest batch. */
    void add(BatchId batchId, long position) {
        if (batchId.equals(BatchId.START)) {
            // The journal has become the initial state of a new cluster.
            samples.clear();
        } else if (samples.isEmpty() || position - samples.getLast().position() >= spacing) {
            samples.addLast(new Sample(batchId, position));
        }
    }

    /** The last indexed batch that ends before a position, or {@link BatchId#START}. */
    BatchId lastBefore(long position) {
        BatchId found = BatchId.START;
        for (Sample sample : samples) {
            if (sample.position() >= position) {
                break;
            }
            found = sample.batchId();
        }
        return found;
    }

    /** Removes the entries up to and including a batch, and returns the end position of the last one, or -1. */
    long takeUpTo(BatchId batchId) {
        long position = -1;
        while (!samples.isEmpty() && samples.getFirst().batchId().compareTo(batchId) <= 0) {
            position = samples.removeFirst().position();
        }
        return position;
    }
}
