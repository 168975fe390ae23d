package io.epona.broker.session;

import io.epona.broker.destination.Intake;
import io.epona.broker.transaction.Range;
import java.util.List;

/** The end of a transaction that waits until what was sent in it can be taken in. */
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
        // The transaction itself ends with the session, or begins anew.
    }
}
