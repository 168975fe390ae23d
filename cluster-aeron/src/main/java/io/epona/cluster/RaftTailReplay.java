package io.epona.cluster;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.ReplicationBatchAssembler;
import io.epona.cluster.log.RaftEntryDecoder;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftProposalFragment;
import io.epona.cluster.log.ReadOnlyRaftLog;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Reads the batches with which a node's Raft log continues its journal, committed or not. For one thread, and one
 * replay.
 */
public final class RaftTailReplay implements RaftEntryDecoder.Handler {
    private final LastCommittedJournalBatch head;
    private final Target target;
    private final ReplicationBatchAssembler assembler;
    private final RaftProposalFragment fragment = new RaftProposalFragment();
    private final List<BatchRange> ranges = new ArrayList<>();

    /** Receives the batches in their order. */
    @FunctionalInterface
    public interface Target {
        /** @throws NodeResyncRequiredException if the batch does not continue the journal */
        void apply(BatchId batchId, DirectBuffer batch, int length, long logPosition);
    }

    /** @param head of the journal */
    public RaftTailReplay(LastCommittedJournalBatch head, Target target) {
        this.head = head;
        this.target = target;
        assembler = ReplicationBatchAssembler.after(head.batchId());
    }

    /** Returns why the Raft log could not be applied to its end; empty if it could. */
    String run(Path cluster) throws IOException {
        try {
            RaftLogStartupRepair files = new RaftLogStartupRepair(cluster);
            if (!files.continues(head.batchId(), head.logPosition())) {
                return "Raft log does not continue the journal: lastBatch=" + head.batchId() + " logPosition="
                        + head.logPosition();
            }
            files.replay(head.logPosition(), this);
            files.inspect();
            return "";
        } catch (NodeResyncRequiredException e) {
            return e.getMessage();
        }
    }

    /** Like {@link #run}, for a tool that needs only the entries; see {@link ReadOnlyRaftLog}. */
    public String readOnly(Path cluster) {
        try {
            ReadOnlyRaftLog.replay(cluster, head.logPosition(), this);
            return "";
        } catch (NodeResyncRequiredException e) {
            return e.getMessage();
        } catch (IOException e) {
            return FileErrors.describe(e);
        }
    }

    /** The batches that the target has accepted, one range for each term. */
    List<BatchRange> ranges() {
        return List.copyOf(ranges);
    }

    @Override
    public void onTerm(long term) {
        assembler.onTerm(term);
    }

    @Override
    public void onProposal(DirectBuffer buffer, int offset, int length, long position) {
        fragment.wrap(buffer, offset, length);
        BatchId batchId = fragment.batchId();
        if (assembler.accept(
                        batchId,
                        fragment.part(),
                        fragment.isLast(),
                        buffer,
                        fragment.contentOffset(),
                        fragment.contentLength())
                && batchId.compareTo(head.batchId()) > 0) {
            DirectBuffer batch = assembler.take().join();
            target.apply(batchId, batch, batch.capacity(), position);
            int last = ranges.size() - 1;
            if (last >= 0 && ranges.get(last).last().term() == batchId.term()) {
                ranges.set(last, new BatchRange(ranges.get(last).first(), batchId));
            } else {
                ranges.add(new BatchRange(batchId, batchId));
            }
        }
    }
}
