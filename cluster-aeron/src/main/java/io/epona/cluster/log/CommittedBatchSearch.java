package io.epona.cluster.log;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.OfflineReplicationPreview;
import io.epona.broker.replica.ReplicationBatchAssembler;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * Looks for a journal's last committed batch in another node's Raft log. Its running hash stands for all batches before
 * it.
 */
public final class CommittedBatchSearch implements RaftEntryDecoder.Handler {
    private final OfflineReplicationPreview journal;
    private final BatchId wanted;
    private final ReplicationBatchAssembler assembler;
    private final RaftProposalFragment fragment = new RaftProposalFragment();
    private boolean isInRange;
    private boolean isFound;

    private CommittedBatchSearch(OfflineReplicationPreview journal, boolean isLogComplete) {
        this.journal = journal;
        wanted = journal.head().batchId();
        assembler = ReplicationBatchAssembler.after(new BatchId(wanted.term(), wanted.sequence() - 1));
        isInRange = isLogComplete;
    }

    /** Reads all of the log in a cluster directory. Returns false if that has the batch, or may have purged it. */
    public static boolean isMissing(OfflineReplicationPreview journal, Path cluster) throws IOException {
        if (journal.head().batchId().equals(BatchId.START)) {
            return false;
        }
        RaftLogStartupRepair log = new RaftLogStartupRepair(cluster);
        CommittedBatchSearch search = new CommittedBatchSearch(journal, log.start() == 0);
        log.replay(log.start(), search);
        // A leader may propose a batch twice, so an earlier one can also follow the purged batch.
        return !search.isFound
                && search.isInRange
                && log.start() < journal.head().logPosition();
    }

    @Override
    public void onTerm(long term) {
        isInRange |= term <= wanted.term();
    }

    @Override
    public void onProposal(DirectBuffer buffer, int offset, int length, long position) {
        fragment.wrap(buffer, offset, length);
        BatchId batchId = fragment.batchId();
        isInRange |= batchId.compareTo(wanted) < 0 || batchId.equals(wanted) && fragment.part() == 0;
        if (batchId.equals(wanted)
                && assembler.accept(
                        batchId,
                        fragment.part(),
                        fragment.isLast(),
                        buffer,
                        fragment.contentOffset(),
                        fragment.contentLength())) {
            DirectBuffer batch = assembler.take().join();
            isFound = journal.endsWith(batch, batch.capacity());
        }
    }
}
