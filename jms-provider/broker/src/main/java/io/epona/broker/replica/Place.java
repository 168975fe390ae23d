package io.epona.broker.replica;

/**
 * A {@link BatchId} in the signatures of {@link Agreement}, which applications implement, and of {@code BrokerNode}.
 */
public record Place(long term, long sequence) implements Comparable<Place> {
    /** Before all batches. */
    public static final Place START = of(BatchId.START);

    public static Place of(BatchId batchId) {
        return new Place(batchId.term(), batchId.sequence());
    }

    public BatchId batchId() {
        return new BatchId(term, sequence);
    }

    @Override
    public int compareTo(Place other) {
        return batchId().compareTo(other.batchId());
    }

    @Override
    public String toString() {
        return batchId().toString();
    }
}
