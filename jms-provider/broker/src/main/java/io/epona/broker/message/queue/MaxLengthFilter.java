package io.epona.broker.message.queue;

/** Accepts the messages up to a length. */
record MaxLengthFilter(int maxLength) implements QueueEntryFilter {
    @Override
    public boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        return matches(chunk, index);
    }

    @Override
    public boolean matches(QueueEntryChunk chunk, int index) {
        return chunk.length(index) <= maxLength;
    }
}
