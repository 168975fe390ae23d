package io.epona.broker.session;

import io.epona.broker.destination.Intake;
import io.epona.broker.transaction.Range;
import java.util.List;

/** A commit that waits until the transaction's destinations accept messages. */
record HeldCommit(LocalTransactionCommitter committer, long sequence, long sendCount, List<Range> ranges) implements HeldWork.Step {
    @Override
    public Intake attempt() {
        return committer.tryCommit(sequence, sendCount, ranges);
    }

    @Override
    public void refuse(Intake obstacle, long waitedMs) {
        committer.onTimeout(sequence, obstacle, waitedMs);
    }

    @Override
    public void drop() {
        // The session clears the transaction when it closes or reopens.
    }
}
