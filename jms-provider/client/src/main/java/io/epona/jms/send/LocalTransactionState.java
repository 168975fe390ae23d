package io.epona.jms.send;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.AckRange;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerOpener;
import io.epona.jms.receive.DeliveryLostInOutage;
import io.epona.jms.receive.SessionConsumerSet;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.List;

/**
 * The work of a session's local transaction on one shard, and whether it is rollback-only. Guarded by the session lock.
 */
public final class LocalTransactionState {
    private final SendFlowControlWindow sends;
    private final SessionConsumerSet consumers;
    private final ConsumerOpener opener;
    private ErrorCodeAndText rollbackCause;

    private boolean hasRejectedCommit;
    private List<AckRange> lastRejected = List.of();

    public LocalTransactionState(SendFlowControlWindow sends, SessionConsumerSet consumers, ConsumerOpener opener) {
        this.sends = sends;
        this.consumers = consumers;
        this.opener = opener;
    }

    public boolean isEmpty() {
        return !hasLostWork() && sends.log().transactionCount() == 0 && !consumers.hasUnacknowledged();
    }

    /** Whether the transaction is rollback-only, or will be once the resume that is under way has ended. */
    public boolean hasLostWork() {
        return rollbackCause() != null || opener.hasLostUnacknowledged();
    }

    /**
     * The sends of a transaction.
     *
     * @param messages none if they are too large to keep; valid until the next {@link #reset}
     */
    public record Sends(int count, long length, List<EncodedMessageSlice> messages) {}

    public Sends sends() {
        return new Sends(
                sends.log().transactionCount(),
                sends.log().transactionLength(),
                sends.log().transactionMessages());
    }

    public boolean hasSends() {
        return sends.log().transactionCount() > 0;
    }

    /** Why the current transaction is rollback-only; null if it is not. */
    public ErrorCodeAndText rollbackCause() {
        return rollbackCause == null ? consumers.timedOut().cause() : rollbackCause;
    }

    /**
     * @throws JMSException if a delivery that the application acknowledges on its own has timed out; only once for each
     */
    public void checkNotTimedOut(ClientConsumer consumer, long deliveryId) throws JMSException {
        ErrorCodeAndText cause = consumers.timedOut().take(consumer, deliveryId);
        if (cause != null) {
            throw timedOut(cause.text());
        }
    }

    /** Fails the current work, local or XA, because it has lost its part on another shard. */
    public void inherit(LocalTransactionState removed, ErrorCodeAndText cause) {
        consumers.timedOut().inherit(removed.consumers.timedOut(), cause);
    }

    /** Undoes {@link #inherit}. */
    public void release(LocalTransactionState removed) {
        consumers.timedOut().release(removed.consumers.timedOut());
    }

    /** Whether an outage has made the current transaction rollback-only. */
    public boolean hasFailedInOutage() {
        return rollbackCause != null;
    }

    /** Sends the commit. */
    public Commit commit() {
        return new Commit(sends.commit(consumers));
    }

    /** A commit that was sent. */
    public final class Commit {
        private final UnconfirmedSendOrCommit.Commit sent;
        private ErrorCodeAndText rejection;

        private Commit(UnconfirmedSendOrCommit.Commit sent) {
            this.sent = sent;
        }

        /** Blocks until the broker has responded, and returns why it has failed, or null. Several threads may ask. */
        public ErrorCodeAndText await() throws JMSException {
            ErrorCodeAndText taken = sends.awaitOutcome(sent.settledBy(), "commit");
            if (taken != null) {
                rejection = taken;
                hasRejectedCommit = true;
                lastRejected = sent.ranges();
            }
            return rejection;
        }
    }

    /** Whether a commit was rejected since the last {@link #reset}. Its deliveries are still marked as acknowledged. */
    public boolean hasRejectedCommit() {
        return hasRejectedCommit;
    }

    /** The deliveries of the last commit that was rejected. Its rollback may be over. */
    public List<AckRange> lastRejected() {
        return lastRejected;
    }

    /** The exception for a commit that was rolled back. */
    public static JMSException rolledBack(ErrorCodeAndText reason) {
        String label = reason.code() == ErrorCode.ACK_TIMED_OUT ? reason.code().label() + " " : "";
        return JmsExceptionFactory.of(
                ErrorCode.TRANSACTION_ROLLED_BACK, "transaction was rolled back: reason=" + label + reason.text());
    }

    /** The exception for an acknowledgement that came too late. */
    public static JMSException lostToOtherConsumer() {
        return JmsExceptionFactory.of(
                ErrorCode.TAKEN_BY_OTHERS, "not acknowledged: a message has gone to another consumer or was deleted");
    }

    /** The exception for the acknowledgement of a message that was requeued at the acknowledgement timeout. */
    public static JMSException timedOut(String reason) {
        return JmsExceptionFactory.of(ErrorCode.ACK_TIMED_OUT, "not acknowledged: reason=" + reason);
    }

    /** Called after a reconnect, when the broker has dropped its part of the current transaction. */
    public void onResumed() {
        if (!sends.log().isTransactionKept()) {
            rollbackCause = UnconfirmedSendLog.LOST;
        }
    }

    /**
     * Handles deliveries that the application has received and that may have gone to other consumers. One that was
     * acknowledged outside a commit is ignored, since there is no caller to report it to.
     */
    public void onRefused(List<DeliveryLostInOutage> refused) {
        List<UnconfirmedSendOrCommit.Commit> commits = sends.log().commits();
        for (DeliveryLostInOutage delivery : refused) {
            if (delivery.wasAcknowledged()) {
                commits.removeIf(commit -> voidIfItAcknowledges(commit, delivery));
            } else {
                rollbackCause = UnconfirmedSendLog.TAKEN_BY_OTHERS;
            }
        }
    }

    private boolean voidIfItAcknowledges(UnconfirmedSendOrCommit.Commit commit, DeliveryLostInOutage delivery) {
        boolean isConcerned = commit.ranges().stream().anyMatch(delivery::isIn);
        if (isConcerned) {
            sends.log().voidCommit(commit);
        }
        return isConcerned;
    }

    /** Discards the uncommitted sends and the rollback-only state. */
    public void reset() {
        hasRejectedCommit = false;
        rollbackCause = null;
        consumers.timedOut().clear();
        sends.log().dropTransaction();
    }
}
