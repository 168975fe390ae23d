package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.transaction.DeliveryIdRange;
import java.util.List;

/** A commit that waits until the transaction's destinations accept messages. */
record BlockedCommit(
        LocalTransactionCommitter committer, long sequence, long sendCount, List<DeliveryIdRange> ranges, long arrival)
        implements BlockedSendQueue.BlockedOperation {
    @Override
    public DestinationSendGate attempt() {
        return committer.tryCommit(sequence, sendCount, ranges, arrival);
    }

    @Override
    public void reject(DestinationSendGate gate, long waitedMs) {
        committer.onTimeout(sequence, gate, waitedMs);
    }

    @Override
    public void drop() {
        // The session clears the transaction when it closes or reopens.
    }
}
