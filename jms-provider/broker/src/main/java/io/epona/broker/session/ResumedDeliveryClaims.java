package io.epona.broker.session;

import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.queue.MessageReclaimResult;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.protocol.ErrorCode;

/**
 * The unacknowledged deliveries that a client claims when it reopens a consumer, listed in id order in one or more
 * frames. Claimed deliveries stay in flight, and skipped ones are requeued immediately, so memory use does not depend
 * on the number of claims.
 */
final class ResumedDeliveryClaims {
    private final BrokerConsumer consumer;
    private long request;
    private boolean hasReservationEnded;
    private boolean mayOmitConsumed;
    private long remaining;
    private long lastClaimedId;
    private long nextId;
    private long settledTo;
    private long countedTo;

    ResumedDeliveryClaims(BrokerConsumer consumer) {
        this.consumer = consumer;
    }

    /**
     * Starts a new list of claims.
     *
     * @param newRequest the request to respond to when the list is complete
     * @param nextDeliveryId the id of the next delivery; all claimed ids must be lower
     * @param count the number of deliveries that the client will claim
     * @param isOver whether the messages were requeued after the client received them, so that others may have them.
     *     This persists if the connection is lost again before the client has been notified
     * @param newSettledTo the highest id for which the client may have requested a rollback
     */
    void begin(long newRequest, long nextDeliveryId, long count, boolean isOver, long newSettledTo) {
        settledTo = newSettledTo;
        request = newRequest;
        nextId = nextDeliveryId;
        hasReservationEnded |= isOver;
        remaining = count;
        lastClaimedId = 0;
    }

    long request() {
        return request;
    }

    /** Whether the messages were requeued after the client received them. */
    boolean hasReservationEnded() {
        return hasReservationEnded;
    }

    /** Whether the reservation has ended, and the client has claimed nothing. */
    boolean isLateAndEmpty() {
        return hasReservationEnded && lastClaimedId == 0;
    }

    /**
     * Notes that the client knows which claims were accepted. From now on, a missing message is one that it
     * acknowledged.
     */
    void onResumeComplete() {
        hasReservationEnded = false;
        mayOmitConsumed = false;
    }

    /**
     * Notes that the session has lost its socket while in an XA branch. If the branch's end was lost with it and the
     * branch has been rolled back since, the client does not claim what the branch had consumed.
     */
    void onBranchInterrupted() {
        mayOmitConsumed = true;
    }

    /** Returns how many claims are outstanding. */
    long remaining() {
        return remaining;
    }

    /**
     * Processes one claim.
     *
     * @return false if another consumer has the message, or may have had it
     */
    boolean claim(long deliveryId, long messageNumber, boolean isRolledBack) {
        if (remaining == 0) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "more deliveries claimed than announced: consumer=" + consumer.number());
        } else if (deliveryId <= lastClaimedId) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "claimed deliveries are not in order: consumer=" + consumer.number() + " deliveryId=" + deliveryId);
        }
        if (deliveryId >= nextId) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "claimed delivery has not been made yet: consumer=" + consumer.number() + " deliveryId="
                            + deliveryId + " nextDeliveryId=" + nextId);
        }
        requeueUnclaimed(deliveryId - 1);
        lastClaimedId = deliveryId;
        remaining--;
        consumer.undoLoadOf(deliveryId);
        return lock(deliveryId, messageNumber, isRolledBack);
    }

    /**
     * Keeps or re-locks a message that a resuming client claims, ordered after the deliveries that stay in flight.
     *
     * <p>While the reservation lasts, a message that no longer exists must have been acknowledged by this client, since
     * no other could receive it. Once the reservation has ended, another client may have acknowledged it.
     *
     * @return false if the client must discard the message
     */
    private boolean lock(long deliveryId, long messageNumber, boolean isRolledBack) {
        QueueConsumer holder = consumer.queueConsumer();
        if (consumer.hasSubscriptionEnded() || holder.hasInFlight(deliveryId, messageNumber)) {
            return true;
        } else if (hasReservationEnded && !holder.queue().awaitedHolders().isEmpty()) {
            // One of the connections awaited after a restart may have received the message meanwhile.
            return false;
        } else if (holder.queue().awaitedHolders().isHeldBack(messageNumber)) {
            // A former leader that had not yet noticed its successor gave this number to a non-persistent message.
            return true;
        } else if (hasReservationEnded
                && (holder.isStandby()
                        || ReclaimedMessageLocks.isGroupElsewhere(holder.queue(), messageNumber, holder))) {
            // Another consumer has taken over the exclusive queue or the message's group.
            return false;
        } else if (isRolledBack) {
            // If the rollback was executed before a restart, another consumer may have received the message, and is
            // about to claim it. The journal cannot tell, since that delivery does not wait for the rollback's record.
            consumer.flagRolledBack(messageNumber);
            return false;
        }
        MessageReclaimResult state = ReclaimedMessageLocks.lockHeld(holder.queue(), messageNumber, (chunk, index) -> {
            consumer.requeueUndelivered(deliveryId, Long.MAX_VALUE);
            holder.hold(deliveryId, chunk, index);
            if (deliveryId <= settledTo && DeliveryHistory.failures(chunk.history(index)) > 0) {
                countedTo = deliveryId;
            }
            if (hasReservationEnded) {
                // This client has had the message before, so a redelivery must be marked as one.
                chunk.setHistory(index, DeliveryHistory.withFlag(chunk.history(index)));
            }
        });
        return state == MessageReclaimResult.LOCKED || state == MessageReclaimResult.GONE && !hasReservationEnded;
    }

    /**
     * The deliveries up to this id may have been counted for the rollback that their client is about to repeat: 1. The
     * broker requeues them. 2. Its response is lost. 3. The client resumes, claims them, and rolls back again.
     */
    long countedTo() {
        return countedTo;
    }

    /** Requeues the deliveries after the last claim. */
    void end() {
        requeueUnclaimed(nextId - 1);
        // These have never reached the client.
        consumer.requeueUndelivered(nextId, Long.MAX_VALUE);
    }

    private void requeueUnclaimed(long to) {
        if (lastClaimedId < to && consumer.queueConsumer().hasAnyInFlight(lastClaimedId + 1, to)) {
            consumer.requeue(
                    lastClaimedId + 1, to, mayOmitConsumed ? RedeliveryCause.INTERRUPTED : RedeliveryCause.UNSEEN);
        }
    }
}
