package io.epona.broker.replica;

/**
 * The last committed batch in a node's journal.
 *
 * @param logPosition where the Raft log continues after that batch, or an earlier batch boundary
 * @param clusterId 0 until the cluster has activated effects version 8
 * @param hash over the contents of all batches since then, in their order
 */
public record LastCommittedJournalBatch(Place batchId, long logPosition, long clusterId, long hash) {
    /** Of a journal that has no batch of its cluster yet. */
    public static final LastCommittedJournalBatch START = new LastCommittedJournalBatch(Place.START, 0, 0, 0);
}
