package io.epona.broker.replica;

import io.epona.journal.Journal;

/**
 * Fsyncs a node's journal in the background, in small increments. No confirmation waits for these fsyncs, but
 * confirmations wait for those of the Raft log, which queue behind them: syncing a whole segment at once would stall
 * the cluster for as long as the disk takes to write it. Confined to the thread that applies committed batches.
 */
final class IncrementalJournalSync {
    private static final int INCREMENT = 256 * 1024;

    private final Journal journal;
    private long requestedPosition;

    IncrementalJournalSync(Journal journal) {
        this.journal = journal;
    }

    /** Called after a batch was passed to the journal's writer. */
    void onBatch() {
        long written = journal.durablePosition();
        if (written - requestedPosition >= INCREMENT) {
            requestedPosition = written;
            journal.requestSync();
        }
    }
}
