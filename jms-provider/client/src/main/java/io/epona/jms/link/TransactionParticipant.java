package io.epona.jms.link;

import io.epona.jms.errors.Backpressure;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerRollbackHandler;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.SessionReceiver;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.LinkState;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import jakarta.jms.JMSException;

/**
 * One shard's part of a session's local transaction, which commits and rolls back when the session's coordinator says
 * so. Single acknowledgements are here too, because they are sent as commits. Any thread; blocking methods wait through
 * a reconnect.
 */
public final class TransactionParticipant {
    private static final ErrorCodeAndText LOST_WORK = new ErrorCodeAndText(
            ErrorCode.WRONG_SHARD, "a shard was removed before this session had settled its work there");

    private final SessionLink link;
    private final SessionLock lock;
    private final SessionXaBranches.Owner session;
    private final SendFlowControlWindow sends;
    private final LocalTransactionState transaction;
    private final RequestsAwaitingResponse requests;
    private final SessionReceiver receiving;
    private final boolean isTransacted;
    private final boolean acknowledgesAsync;
    private final ConsumerRollbackHandler rollbackHandler;
    private boolean isNextRecoveryUncounted;
    /** The transaction that has inherited this part's lost work; null unless the shard was removed with some. */
    private LocalTransactionState heir;

    TransactionParticipant(
            EponaUri uri,
            SessionLink link,
            SessionXaBranches.Owner session,
            SendFlowControlWindow sends,
            LocalTransactionState transaction,
            RequestsAwaitingResponse requests,
            SessionReceiver receiving,
            boolean isTransacted) {
        this.link = link;
        this.lock = link.lock();
        this.session = session;
        this.sends = sends;
        this.transaction = transaction;
        this.requests = requests;
        this.receiving = receiving;
        this.isTransacted = isTransacted;
        this.acknowledgesAsync = !isTransacted && uri.option(UriOption.ASYNC_ACKNOWLEDGE) == 1;
        this.rollbackHandler = receiving.rollbackHandler();
    }

    boolean isTransacted() {
        return isTransacted;
    }

    /** Whether the current transaction can no longer commit. Lock held. */
    boolean isRollbackOnly() {
        return transaction.rollbackCause() != null;
    }

    /** Whether the current transaction has sent or received anything here. Lock held. */
    public boolean hasWork() {
        return transaction.hasSends() || isRollbackOnly() || !receiving.isRecovering() && !transaction.isEmpty();
    }

    boolean isRecovering() {
        return receiving.isRecovering();
    }

    /**
     * Waits for a rollback whose caller has not, and returns whether there was one. New work must not follow it
     * earlier: a resume repeats it after that work, whose commit would also acknowledge what it requeues. Lock held.
     */
    boolean awaitPendingRecovery() throws JMSException {
        if (!isRecovering()) {
            return false;
        }
        link.await(() -> !isRecovering(), link.responseWait("recover"));
        return true;
    }

    /** Why the current transaction can no longer commit; usually null. Lock held. */
    public ErrorCodeAndText rollbackCause() {
        return transaction.rollbackCause();
    }

    /** Fails the work of the session's part on shard 0, because this shard is removed, and returns why. Lock held. */
    public ErrorCodeAndText passLostWorkTo(TransactionParticipant first) {
        ErrorCodeAndText cause = isRollbackOnly() ? rollbackCause() : LOST_WORK;
        heir = first.transaction;
        heir.inherit(transaction, cause);
        return cause;
    }

    /** Called after an automatic or individual acknowledgement, whose loss must not fail later work. Lock held. */
    public void onSettledAlone() {
        if (heir != null && !hasWork()) {
            heir.release(transaction);
        }
    }

    /** See {@link LocalTransactionState#hasRejectedCommit}. Lock held. */
    public boolean hasRejectedCommit() {
        return transaction.hasRejectedCommit();
    }

    /** The exception for a commit or acknowledgement that has had no effect. */
    public JMSException rejected(ErrorCodeAndText reason) {
        Backpressure.onError(reason.code(), reason.text());
        if (isTransacted) {
            return LocalTransactionState.rolledBack(reason);
        }
        return reason.code() == ErrorCode.ACK_TIMED_OUT
                ? LocalTransactionState.timedOut(reason.text())
                : LocalTransactionState.lostToOtherConsumer();
    }

    /** Whether {@link #beginCommit} may be called now. Lock held. */
    public boolean canCommit() {
        return link.allows(LinkCall.EXCHANGE) && !isRecovering();
    }

    /** Blocks until {@link #canCommit} holds. Lock held. */
    public void awaitCanCommit() throws JMSException {
        link.await(this::canCommit, link.responseWait(isTransacted ? "commit" : "acknowledge"));
    }

    /**
     * Waits for a rollback that has yet to requeue deliveries, because its caller was interrupted or timed out. Lock
     * held.
     */
    public void awaitRequeue() throws JMSException {
        if (!transaction.isEmpty() && !link.isOverdue()) {
            awaitPendingRecovery();
        }
    }

    /** Sends the commit of the current work. Lock held. */
    public LocalTransactionState.Commit beginCommit() {
        return transaction.commit();
    }

    /**
     * Blocks until the broker has responded to a commit. Lock held.
     *
     * @return null if it has succeeded; otherwise the exception for the application, and a rollback must follow
     */
    public JMSException awaitCommit(LocalTransactionState.Commit commit) throws JMSException {
        ErrorCodeAndText rejection = commit.await();
        if (rejection == null) {
            session.forgetSettled();
            return null;
        }
        return rejection.code() == ErrorCode.OUTCOME_UNKNOWN ? rejection.toException() : rejected(rejection);
    }

    /**
     * Whether {@link UriOption#ASYNC_ACKNOWLEDGE} applies, and no failure of the current work is known that a commit
     * would report. Lock held.
     */
    public boolean mayAcknowledgeAsync() {
        return acknowledgesAsync && !link.hasFailed() && !transaction.hasLostWork();
    }

    /**
     * Acknowledges a single delivery, as a commit unless {@link UriOption#ASYNC_ACKNOWLEDGE} applies. Does nothing if
     * it was already acknowledged or requeued.
     *
     * @throws JMSException if the message went to another consumer while the connection was lost, or has timed out
     */
    public void acknowledgeOnly(ClientConsumer consumer, InboundDelivery delivery) throws JMSException {
        lock.lock();
        try {
            session.checkNotEnded();
            if (!acknowledgesAsync || link.hasFailed()) {
                link.await(() -> link.allows(LinkCall.EXCHANGE) || isRemoved(), link.responseWait("acknowledge"));
                session.checkNotEnded();
            }
            transaction.checkNotTimedOut(consumer, delivery.id());
            boolean isTaken = consumer.deliveries().takeLost(delivery.id());
            if (isRemoved()) {
                isTaken = isTaken || consumer.deliveries().acknowledgeAlone(delivery.id());
            } else if (!isTaken && acknowledgesAsync) {
                receiving.acknowledgeOnly(consumer, delivery);
            } else if (!isTaken && consumer.deliveries().acknowledgeAlone(delivery.id())) {
                ErrorCodeAndText reason = sends.awaitOutcome(sends.commit(consumer, delivery.id()), "acknowledge");
                session.forgetSettled();
                if (reason != null && reason.code() == ErrorCode.OUTCOME_UNKNOWN) {
                    throw reason.toException();
                }
                isTaken = reason != null;
            }
            if (isTaken) {
                throw LocalTransactionState.lostToOtherConsumer();
            }
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            onSettledAlone();
            lock.unlock();
        }
    }

    /** The messages that the session has not settled on a removed shard have gone elsewhere. */
    private boolean isRemoved() {
        return link.state() == LinkState.REMOVED;
    }

    /** Whether a rollback has anything to undo. Lock held. */
    public boolean needsRecovery() {
        return transaction.hasRejectedCommit()
                || (isRecoveryDeferred() ? hasWork() : !transaction.isEmpty())
                || receiving.hasLoaded();
    }

    /** Whether a rollback returns without the broker, which gets it after the reconnect. */
    private boolean isRecoveryDeferred() {
        return link.isOverdue() || link.isSkipped(LinkCall.SHARD_EXCHANGE);
    }

    /**
     * Blocks until the broker has requeued the prefetched messages too, so that they do not overtake messages that
     * another session has requeued.
     */
    public void returnPrefetched() throws JMSException {
        lock.lock();
        try {
            session.checkNotEnded();
            recoverAll();
        } finally {
            lock.unlock();
        }
    }

    void recoverAll() throws JMSException {
        awaitRecovery(beginRecovery());
    }

    /**
     * Blocks until the broker has requeued the messages, unless the request
     * {@linkplain #isRecoveryDeferred is deferred}. Lock held.
     */
    public void awaitRecovery(RequestsAwaitingResponse.Request request) throws JMSException {
        link.await(
                () -> request.isComplete() || isRecoveryDeferred(),
                link.requestWait(LinkCall.SHARD_EXCHANGE, "recover"));
        request.throwIfRejected();
    }

    /**
     * Notes that backpressure or an outage has caused the rollback that follows, which therefore is no failed delivery.
     * Lock held.
     */
    public void markUncounted() {
        isNextRecoveryUncounted = true;
    }

    /** Rolls back the transaction, and asks the broker to requeue all unacknowledged messages. Lock held. */
    public RequestsAwaitingResponse.Request beginRecovery() {
        boolean releasesAll = isTransacted || transaction.hasRejectedCommit();
        rollbackHandler.beginRecovery();
        boolean isUncounted = isNextRecoveryUncounted || lock.isWorkBlocked() || transaction.hasFailedInOutage();
        transaction.reset();
        isNextRecoveryUncounted = false;
        RequestsAwaitingResponse.Request recovery = requests.begin(
                request -> rollbackHandler.recoverFrame(request, isUncounted),
                () -> rollbackHandler.endRecovery(releasesAll));
        rollbackHandler.onRequested(recovery);
        return recovery;
    }
}
