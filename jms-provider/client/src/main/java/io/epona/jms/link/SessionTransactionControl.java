package io.epona.jms.link;

import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerRollbackHandler;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.SessionReceiver;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;

/**
 * Commits, rolls back and recovers a session. Explicit acknowledgements are here too, because they are sent as commits.
 * Any thread; blocking methods take the session lock and wait through a reconnect.
 */
public final class SessionTransactionControl {
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionXaBranches.Owner session;
    private final SendFlowControlWindow sends;
    private final LocalTransactionState transaction;
    private final RequestsAwaitingResponse requests;
    private final SessionReceiver receiving;
    private final boolean isTransacted;
    private final ConsumerRollbackHandler rollbackHandler;

    /** Set while the application may still ask for the outcome of a commit that the broker has forgotten. */
    private ErrorCodeAndText forgottenCommit;

    SessionTransactionControl(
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
     * Waits for a rollback whose caller has not, and returns whether there was one. New work must not follow it earlier: a resume
     * repeats it after that work, whose commit would also acknowledge what it requeues. Lock held.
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

    /** Whether there is a commit whose outcome the application has not learned. Lock held. */
    public boolean hasUnsettledCommit() {
        return transaction.hasUnsettledCommit();
    }

    /** Waits for a commit whose caller was interrupted or timed out, and throws if it was rejected. Lock held. */
    public void checkLastCommit() throws JMSException {
        throwIfRejected(transaction.awaitSettled());
    }

    /** The exception for a commit or acknowledgement that has had no effect. */
    public JMSException rejected(ErrorCodeAndText reason) {
        return isTransacted ? LocalTransactionState.rolledBack(reason) : LocalTransactionState.lostToOtherConsumer();
    }

    /** Returns and clears the error of the last commit if the broker has forgotten its outcome; else null. Lock held. */
    public ErrorCodeAndText takeForgottenCommit() {
        ErrorCodeAndText taken = forgottenCommit;
        forgottenCommit = null;
        return taken;
    }

    /**
     * Commits or, in a session that is not transacted, acknowledges everything delivered: atomically, and with an outcome that is known even
     * after a reconnect. Blocks until it is durable. After an interrupt or a timeout, the next call on the session first waits for the outcome.
     *
     * @throws JMSException of {@link #rejected} if it has had no effect; the messages are then redelivered
     */
    public void commit() throws JMSException {
        String what = isTransacted ? "commit" : "acknowledge";
        lock.lock();
        try {
            session.checkNotEnded();
            throwIfRejected(transaction.awaitSettled());
            link.await(this::canCommit, link.responseWait(what));
            // A close may have rolled the transaction back meanwhile, which leaves it empty but not committed.
            session.checkNotEnded();
            throwIfRejected(transaction.rollbackCause());
            if (!transaction.isEmpty()) {
                forgottenCommit = null;
                transaction.commit();
                throwIfRejected(transaction.awaitSettled());
                session.forgetSettled();
            } else if (forgottenCommit != null) {
                // A repeated commit asks for the outcome, and a normal return would claim success.
                throw forgottenCommit.toException();
            }
        } finally {
            lock.unlock();
        }
    }

    /** An empty transaction needs no broker: listener containers commit one after each receive that times out. */
    private boolean canCommit() {
        return link.allows(LinkCall.EXCHANGE) && !isRecovering() || transaction.isEmpty() && link.isAlive();
    }

    /** A rejected commit has had no effect; the broker still needs to be told that the transaction is over. */
    private void throwIfRejected(ErrorCodeAndText reason) throws JMSException {
        if (reason == null) {
            return;
        }
        boolean isForgotten = reason.code() == ErrorCode.OUTCOME_UNKNOWN;
        forgottenCommit = isForgotten && isTransacted ? reason : null;
        JMSException outcome = isForgotten ? reason.toException() : rejected(reason);
        try {
            recoverAll();
        } catch (JMSException e) {
            // After a timeout or an interrupt the application would commit again, and the empty transaction would
            // succeed.
            outcome.addSuppressed(e);
        }
        throw outcome;
    }

    /**
     * Acknowledges a single delivery, also as a commit. Does nothing if it was already acknowledged or requeued.
     *
     * @throws JMSException if the message went to another consumer while the connection was lost
     */
    public void acknowledgeOnly(ClientConsumer consumer, InboundDelivery delivery) throws JMSException {
        lock.lock();
        try {
            session.checkNotEnded();
            link.awaitUp("acknowledge");
            session.checkNotEnded();
            boolean isTaken = consumer.deliveries().takeLost(delivery.id());
            if (!isTaken && consumer.deliveries().acknowledgeAlone(delivery.id())) {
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
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for the outcome of the last commit, and returns whether a rollback has anything to undo. Lock held.
     */
    public boolean needsRecovery() throws JMSException {
        session.checkNotEnded();
        forgottenCommit = null;
        return transaction.awaitSettled() != null
                || transaction.hasRejectedCommit()
                || (link.isSkipped(LinkCall.SHARD_EXCHANGE) ? hasWork() : !transaction.isEmpty())
                || receiving.hasLoaded();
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

    /** Blocks until the broker has requeued the messages, unless it is an unreachable shard, which gets the request later. Lock held. */
    public void awaitRecovery(RequestsAwaitingResponse.Request request) throws JMSException {
        link.await(request::isComplete, link.requestWait(LinkCall.SHARD_EXCHANGE, "recover"));
        request.throwIfRejected();
    }

    /** Rolls back the transaction, and asks the broker to requeue all unacknowledged messages. Lock held. */
    public RequestsAwaitingResponse.Request beginRecovery() {
        boolean releasesAll = isTransacted || transaction.hasRejectedCommit();
        rollbackHandler.beginRecovery();
        transaction.reset();
        return requests.begin(rollbackHandler::recoverFrame, () -> rollbackHandler.endRecovery(releasesAll));
    }
}
