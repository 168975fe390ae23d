package io.epona.broker.replica;

/**
 * The result of {@code BrokerNode.place()}, kept for programs that call it.
 *
 * @deprecated use {@link BatchId}
 */
@Deprecated
public record Place(long term, long sequence) implements Comparable<Place> {
    /** Before all batches. */
    public static final Place START = new Place(BatchId.START.term(), BatchId.START.sequence());

    @Override
    public int compareTo(Place other) {
        return batchId().compareTo(other.batchId());
    }

    @Override
    public String toString() {
        return batchId().toString();
    }

    private BatchId batchId() {
        return new BatchId(term, sequence);
    }
}
