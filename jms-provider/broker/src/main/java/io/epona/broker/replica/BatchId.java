package io.epona.broker.replica;

/**
 * Identifies a replicated batch by its leader's term and its sequence number in that term, from 1. All nodes apply
 * batches in this order.
 */
public record BatchId(long term, long sequence) implements Comparable<BatchId> {
    /** Before all batches. */
    public static final BatchId START = new BatchId(-1, 0);

    @Override
    public int compareTo(BatchId other) {
        return term == other.term ? Long.compare(sequence, other.sequence) : Long.compare(term, other.term);
    }

    @Override
    public String toString() {
        return term + "/" + sequence;
    }
}
