package io.epona.cluster;

import io.epona.broker.replica.BatchId;

/** Consecutive batches of one term, with both ends. */
public record BatchRange(BatchId first, BatchId last) {
    public long count() {
        return last.sequence() - first.sequence() + 1;
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
