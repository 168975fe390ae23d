package io.epona.broker.session;

import io.epona.broker.destination.delivery.RedeliveryHandler.RequeueReason;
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
     */
    void begin(long newRequest, long nextDeliveryId, long count, boolean isOver) {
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

    /**
     * Notes that the client knows which claims were accepted. From now on, a missing message is one that it
     * acknowledged.
     */
    void onResumeComplete() {
        hasReservationEnded = false;
        mayOmitConsumed = false;
    }

    /**
     * Notes that the session has lost its socket while in an XA branch. If the branch's end was lost with it and the branch has
     * been rolled back since, the client does not claim what the branch had consumed.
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
    boolean claim(long deliveryId, long messageNumber) {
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
        return consumer.claim(deliveryId, messageNumber, hasReservationEnded);
    }

    /** Requeues the deliveries after the last claim. */
    void end() {
        requeueUnclaimed(nextId - 1);
        // These have never reached the client.
        consumer.requeueUndelivered(nextId, Long.MAX_VALUE);
    }

    private void requeueUnclaimed(long to) {
        if (lastClaimedId < to && consumer.queueConsumer().hasAnyInFlight(lastClaimedId + 1, to)) {
            consumer.requeue(lastClaimedId + 1, to, mayOmitConsumed ? RequeueReason.PREFETCHED : RequeueReason.UNSEEN);
        }
    }
}
