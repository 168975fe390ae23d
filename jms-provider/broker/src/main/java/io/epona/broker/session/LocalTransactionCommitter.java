package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.xa.CrossShardKeyHolds;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.reason.RejectionKind;
import java.util.Collection;
import java.util.List;

/**
 * Commits the local (non-XA) transactions of one session: its sends and acknowledgements are appended as one atomic
 * group. A commit is ordered with the session's sends, and blocks like them on a full destination or a held key. Event
 * loop only.
 */
public final class LocalTransactionCommitter {
    /** The session's unacknowledged deliveries, of which a transaction consumes some. */
    interface UnacknowledgedDeliveries {
        /** Whether any of the ranges belongs to a consumer of the queue. */
        boolean isConsuming(MessageQueue queue, Collection<DeliveryIdRange> ranges);

        /**
         * Removes the messages as part of the open group of effects.
         *
         * @return whether each delivery of the range was that of a non-persistent message in memory
         */
        boolean removeInTransaction(DeliveryIdRange range);

        /** Notes whether a commit has failed under backpressure, so that its rollback is no failed delivery. */
        void setCommitBlocked(boolean isBlocked);
    }

    private final SendingConnectionIdentity sender;
    private final TransactionSendBuffer transaction;
    private final BlockedSendQueue blocked;
    private final UnacknowledgedDeliveries deliveries;
    private final SessionConfirmationSender confirmer;
    private final JournalEffectWriter effects;
    private final ProducerThrottle throttle;
    private final CrossShardKeyHolds holds;

    LocalTransactionCommitter(
            SendingConnectionIdentity sender,
            TransactionSendBuffer transaction,
            BlockedSendQueue blocked,
            UnacknowledgedDeliveries deliveries,
            SessionConfirmationSender confirmer,
            JournalEffectWriter effects,
            ProducerThrottle throttle,
            CrossShardKeyHolds holds) {
        this.sender = sender;
        this.transaction = transaction;
        this.blocked = blocked;
        this.deliveries = deliveries;
        this.confirmer = confirmer;
        this.effects = effects;
        this.throttle = throttle;
        this.holds = holds;
    }

    /**
     * Commits now, or queues the commit behind a blocked send.
     *
     * @param sendCount the number of messages that the client sent in the transaction
     * @param ranges the deliveries that the transaction consumed
     */
    public void commit(long sequence, long sendCount, Collection<DeliveryIdRange> ranges) {
        long arrival = holds.arrival();
        DestinationSendGate gate = blocked.isEmpty() ? tryCommit(sequence, sendCount, ranges, arrival) : null;
        if (gate != null || !blocked.isEmpty()) {
            blocked.add(new BlockedCommit(this, sequence, sendCount, List.copyOf(ranges), arrival), gate);
        }
    }

    /**
     * @param arrival see {@link CrossShardKeyHolds#arrival}
     * @return the gate that the commit must wait for, or null if the commit was applied or rejected
     */
    DestinationSendGate tryCommit(long sequence, long sendCount, Collection<DeliveryIdRange> ranges, long arrival) {
        transaction.chargeFanOut(!ranges.isEmpty());
        if (confirmer.isDuplicate(sequence)) {
            confirmer.repeatOutcome(sequence, 0);
        } else {
            try {
                DestinationSendGate gate = admit(sendCount, ranges, arrival);
                if (gate != null) {
                    return gate;
                }
                apply(sequence, ranges);
            } catch (RequestRejectedException e) {
                deliveries.setCommitBlocked(
                        ReasonTexts.rejectionOf(e.code(), e.getMessage()) == RejectionKind.BACKPRESSURE);
                confirmer.reject(sequence, e.code(), e.getMessage());
            }
        }
        transaction.clear();
        return null;
    }

    /** @return the gate that the commit must wait for, or null if it may proceed */
    private DestinationSendGate admit(long sendCount, Collection<DeliveryIdRange> ranges, long arrival)
            throws RequestRejectedException {
        transaction.checkCommittable(sendCount);
        if (!transaction.admitCommit()) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "no room for the transaction: " + throttle.describeSpace());
        }
        DestinationSendGate gate = transaction.isRestricted()
                ? DestinationSendGate.firstClosed(transaction.targets(), queue -> deliveries.isConsuming(queue, ranges))
                : null;
        if (gate != null && gate.isRejecting()) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, confirmer.describe(gate));
        }
        gate = gate != null ? gate : holds.gateFor(transaction, confirmer.producerId(), arrival);
        return gate != null ? gate : transaction.preload();
    }

    /**
     * A transaction of only non-persistent messages is confirmed before its commit record is durable, since a crash
     * loses them anyway. It cannot be duplicated: its sends are withheld from consumers until that record is durable,
     * so a replay either finds the record or repeats sends that nobody has received.
     */
    private void apply(long sequence, Collection<DeliveryIdRange> ranges) {
        deliveries.setCommitBlocked(false);
        confirmer.recordDeferredRejections();
        long before = effects.lastPosition();
        // An empty commit may stand for a message, or follow work whose durability the client waits for.
        boolean isVolatile = (transaction.sendCount() > 0 || !ranges.isEmpty()) && transaction.areAllNonPersistent();
        transaction.resolveTargets(sender);
        try (RecordGroup group = effects.openGroup()) {
            transaction.publish(sender);
            for (DeliveryIdRange range : ranges) {
                isVolatile &= deliveries.removeInTransaction(range);
            }
            isVolatile &= effects.lastPosition() == before;
            // Without a record, a restarted broker would take the replay of a commit for a new one, and deliver it
            // again.
            if (!group.isEmpty() || transaction.hasPublishedUnjournaled()) {
                effects.transactionCommitted(confirmer.producerId(), sequence);
                transaction.onCommitRecorded();
            }
            group.end();
        }
        confirmer.advance(sequence, before);
        if (isVolatile) {
            confirmer.confirmBeforeDurable(sequence);
        } else {
            confirmer.confirm(effects.confirmablePosition(), sequence, 0);
        }
    }

    /** Rolls back a transaction whose commit has waited too long for a full or paused destination. */
    void onTimeout(long sequence, DestinationSendGate destinationSendGate, long waitedMs) {
        transaction.clear();
        deliveries.setCommitBlocked(true);
        confirmer.rejectTimedOut(sequence, 0, destinationSendGate, waitedMs);
    }
}
