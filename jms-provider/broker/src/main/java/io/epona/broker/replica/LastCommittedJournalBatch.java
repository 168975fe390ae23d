package io.epona.broker.replica;

/**
 * The last committed batch in a node's journal.
 *
 * @param logPosition where the Raft log continues after that batch, or an earlier batch boundary
 * @param clusterId 0 before the first batch, and for a batch that was written before effects version 8
 * @param hash over the contents of all batches since then, in their order
 */
public record LastCommittedJournalBatch(BatchId batchId, long logPosition, long clusterId, long hash) {
    /** The value for a journal that has no batch of its cluster yet. */
    public static final LastCommittedJournalBatch START = new LastCommittedJournalBatch(BatchId.START, 0, 0, 0);

    /**
     * The head after the next batch.
     *
     * @param link null if that batch has none
     * @throws NodeResyncRequiredException if it continues another history
     */
    LastCommittedJournalBatch followedBy(BatchId nextId, ReplicationBatchHeader link, long nextPosition) {
        boolean isContinued = link == null
                ? clusterId == 0
                : link.previousHash() == hash && (clusterId == 0 || clusterId == link.clusterId());
        if (!isContinued) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "journal has another history than the leader's: lastBatch=" + batchId + " nextBatch=" + nextId);
        }
        return new LastCommittedJournalBatch(
                nextId, nextPosition, link == null ? 0 : link.clusterId(), link == null ? 0 : link.hash());
    }
}
