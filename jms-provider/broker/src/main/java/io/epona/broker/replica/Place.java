package io.epona.broker.replica;

/**
 * Identifies a replicated batch by its leader's term and its sequence number in that term, from 1. All nodes apply
 * batches in this order.
 */
public record Place(long term, long sequence) implements Comparable<Place> {
    /** Before all batches. */
    public static final Place START = new Place(-1, 0);

    @Override
    public int compareTo(Place other) {
        return term == other.term ? Long.compare(sequence, other.sequence) : Long.compare(term, other.term);
    }

    @Override
    public String toString() {
        return term + "/" + sequence;
    }
}
