package io.epona.jms.link;

import io.epona.jms.branch.BranchLink;
import io.epona.jms.branch.SessionBranches;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.receive.Acknowledgements;
import io.epona.jms.receive.Browsing;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerFlow;
import io.epona.jms.receive.ConsumerOpening;
import io.epona.jms.receive.Consumers;
import io.epona.jms.receive.Delivery;
import io.epona.jms.receive.Frames;
import io.epona.jms.receive.Loading;
import io.epona.jms.receive.Receiving;
import io.epona.jms.send.Sends;
import io.epona.jms.send.Transaction;
import io.epona.jms.session.Bytes;
import io.epona.jms.session.CloseLimit;
import io.epona.jms.session.Failure;
import io.epona.jms.session.Frame;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * A session as the broker knows it: sends, acknowledges, commits, and survives the loss of the link. Any thread; methods
 * that block say so, and wait out an outage.
 */
public final class ClientSession implements SessionBranches.Owner {
    private static final Failure CLOSED = new Failure(ErrorCode.CLOSED, "session is closed");

    private final BranchLink link;
    private final long producerId;
    private final boolean isTransacted;
    private final SessionMonitor monitor;
    private final SessionContext context;
    private final Sends sends;
    private final SessionRequests requests;
    private final Acknowledgements acknowledgements;
    private final Transaction transaction;
    private final ConsumerFlow flow;
    private final Receiving receiving;
    private final SessionBranches branches;
    private final SessionRequests.Request openRequest;
    private final SessionEvents events;
    private final Browsing browsing;
    private final Administration administration;
    private final Loading loading;
    /** Guarded by the monitor. */
    private boolean isCloseDue;

    private boolean isEnded;

    ClientSession(BranchLink link, SessionContext context, long producerId, boolean isTransacted) {
        this.link = link;
        this.producerId = producerId;
        this.isTransacted = isTransacted;
        this.context = context;
        int number = context.number();
        monitor = context.monitor();
        sends = new Sends(context);
        requests = new SessionRequests(context, () -> link.addRequest(number));
        Consumers consumers = new Consumers(context.writer());
        acknowledgements = new Acknowledgements(context, consumers);
        transaction = new Transaction(sends, consumers);
        flow = new ConsumerFlow(context.writer(), consumers.fence());
        ConsumerOpening consumerOpening = new ConsumerOpening(context, consumers, flow, requests, link::report);
        branches = new SessionBranches(context, this, link, sends, consumers, acknowledgements, requests);
        SessionOpening opening =
                new SessionOpening(context, sends, consumerOpening, acknowledgements, requests, transaction, branches);
        receiving = new Receiving(context, link, consumers, flow, consumerOpening, acknowledgements, requests);
        browsing = new Browsing(context, requests);
        administration = new Administration(context, requests, link);
        loading = new Loading(context, link, requests, receiving, flow);
        openRequest = requests.addFrameless(() -> {});
        events = new SessionEvents(context, openRequest.number(), producerId, sends, requests, opening);
    }

    public SessionMonitor monitor() {
        return monitor;
    }

    /** The session's consumers. */
    public Receiving receiving() {
        return receiving;
    }

    /**
     * The delivery that {@link Receiving#next} shows next, which stays as if nobody had seen it; null if there is none now.
     * Lock held.
     *
     * @throws JMSException if the connection has failed for good
     */
    public Delivery upcoming(ClientConsumer consumer) throws JMSException {
        assert monitor.isHeld();
        monitor.checkAlive();
        boolean isThere = flow.mayShow(consumer) && consumer.deliveries().hasWaiting();
        return isThere ? consumer.deliveries().firstWaiting(1).get(0) : null;
    }

    /** The session's work on branches of distributed transactions. */
    public SessionBranches branches() {
        return branches;
    }

    /** The session's browsers. */
    public Browsing browsing() {
        return browsing;
    }

    /** What an administrator asks through the session. */
    public Administration administration() {
        return administration;
    }

    /** What a connection consumer does with its messages. */
    public Loading loading() {
        return loading;
    }

    /** For something of the session that is closed now. */
    public CloseLimit closeLimit() {
        return link.closeLimit();
    }

    int number() {
        return context.number();
    }

    SessionEvents events() {
        return events;
    }

    /** Identifies the session's sends to brokers; random, so unlike any other session's. */
    public long producerId() {
        return producerId;
    }

    /** Blocks until the broker has opened the session. */
    void awaitOpen() throws JMSException {
        monitor.lock();
        try {
            requests.await(openRequest, "open session");
            openRequest.throwIfRefused();
        } finally {
            monitor.unlock();
        }
    }

    /**
     * Closes the session. Blocks until the broker has confirmed all acknowledgements, and rolled back what was not committed
     * or acknowledged; whoever waits for something of the session waits no more. What the broker has not heard in time it
     * hears later, as long as the connection is open.
     *
     * @param isConnectionClosing whether the connection is closed next
     * @throws JMSException if acknowledgements were not confirmed in time, so that messages may come again
     */
    public void close(CloseLimit limit, boolean isConnectionClosing) throws JMSException {
        monitor.lock();
        try {
            if (!monitor.hasFailed() && link.sharedBranches().involves(branches)) {
                // What becomes of its work is for the transaction manager to say, by way of this session.
                isCloseDue = true;
                receiving.beginCloseAll();
                return;
            }
        } finally {
            monitor.unlock();
        }
        end(limit, isConnectionClosing);
    }

    /** It is being closed: who waits for the broker, and has no link for longer than a close waits for one, waits no more. */
    public void endLostCalls() {
        monitor.lock();
        try {
            if (monitor.isOutOfTime(link.closeLimit())) {
                monitor.close(CLOSED);
            }
        } finally {
            monitor.unlock();
        }
    }

    private void end(CloseLimit limit, boolean isConnectionClosing) throws JMSException {
        boolean isConfirmed = true;
        monitor.lock();
        try {
            isEnded = true;
            if (monitor.hasFailed()) {
                link.remove(context.number());
            } else {
                isConfirmed = acknowledgements.awaitConfirmed(limit);
                endAtBroker(limit, isConnectionClosing);
            }
            monitor.close(CLOSED);
        } finally {
            monitor.unlock();
        }
        if (!isConfirmed) {
            throw JmsErrors.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "closed before all acknowledgements were confirmed: messages may come again");
        }
    }

    private void endAtBroker(CloseLimit limit, boolean isConnectionClosing) {
        SessionRequests.Request last = null;
        if (!transaction.isEmpty() && (context.phase().isLinked() || !isConnectionClosing)) {
            last = beginRecovery();
        }
        if (!isConnectionClosing) {
            last = requests.begin(
                    number -> Frames.closeSession(number, context.number()), () -> link.remove(context.number()));
        }
        requests.seal(isConnectionClosing ? null : last);
        if (last != null) {
            // Without a link nobody has to wait for an answer that changes nothing.
            SessionRequests.Request awaited = last;
            monitor.awaitAnswer(() -> awaited.isAnswered() || !context.phase().isOnLink(), limit, "sessionClose");
        }
        if (isConnectionClosing || monitor.hasFailed()) {
            link.remove(context.number());
        }
    }

    /** Asks something that is not about the session. Blocks until it is answered. */
    SessionRequests.Request ask(IntFunction<Frame> frame, String what) throws JMSException {
        monitor.lock();
        try {
            return requests.ask(frame, what);
        } finally {
            monitor.unlock();
        }
    }

    /** Its connection has failed for good, or is closed. Event loop. */
    void fail(Failure reason) {
        monitor.lock();
        try {
            branches.abandon();
            events.onFailure(reason);
        } finally {
            monitor.unlock();
        }
    }

    @Override
    public void checkNotEnded() throws JMSException {
        assert monitor.isHeld();
        if (isEnded) {
            throw JmsErrors.of(ErrorCode.CLOSED, "session is closed");
        }
    }

    /** Whether it was closed and still has to do with a branch that has not ended. */
    boolean isCloseDue() {
        return isCloseDue && !isEnded;
    }

    @Override
    public void offer() {
        receiving.offer();
    }

    @Override
    public void forgetSettled() {
        receiving.forgetSettled();
    }

    @Override
    public void onBranchOver(boolean isUndone) throws JMSException {
        boolean isToEnd;
        monitor.lock();
        try {
            isToEnd = isCloseDue && !isEnded && !link.sharedBranches().involves(branches);
            // What comes back comes before what has been sent ahead, so that goes back, too.
            boolean isIdle = !isToEnd && !isEnded && !branches.isActive() && transaction.isEmpty();
            if (isUndone && isIdle && receiving.hasConsumers()) {
                recoverAll();
            }
        } finally {
            monitor.unlock();
        }
        if (isToEnd) {
            end(link.closeLimit(), false);
        }
    }

    /** Blocks until the broker has deleted the durable subscription. */
    public void unsubscribe(String subscription) throws JMSException {
        monitor.lock();
        try {
            SessionRequests.Request request = requests.ask(
                    number -> Frames.unsubscribe(number, subscription), "unsubscribe subscription=" + subscription);
            Failure refusal = request.refusal();
            boolean wasDoneBefore =
                    request.isRepeated() && refusal != null && refusal.code() == ErrorCode.NO_SUCH_SUBSCRIPTION;
            if (!wasDoneBefore) {
                request.throwIfRefused();
            }
        } finally {
            monitor.unlock();
        }
    }

    /**
     * Sends an encoded message. Blocks while there is no credit and, unless a listener is to hear the outcome, no link.
     *
     * @param isAwaited whether the caller waits for the outcome next, if there is one
     * @param destination where it goes
     * @return the sequence to wait for with {@link #awaitSent}, 0 if there is nothing to wait for
     */
    public long send(Bytes message, boolean isPersistent, boolean isAwaited, EponaDestination destination)
            throws JMSException {
        monitor.lock();
        try {
            checkNotEnded();
            if (isTransacted) {
                throwIfRejected(transaction.awaitSettled(), Transaction::rolledBack);
            }
            if (!sends.hasRoom()) {
                sends.awaitRoom(destination.name(), () -> !isAwaited && branches.canKeep(message, isTransacted));
            }
            // After a wait: the broker drops a connection that sends on a closed session.
            checkNotEnded();
            branches.checkNotStranded();
            if (branches.isActive()) {
                branches.send(message);
                return 0;
            } else if (isTransacted) {
                // What cannot take effect need not be sent; the commit says so.
                if (transaction.doom() == null) {
                    sends.sendTransacted(message);
                }
                return 0;
            } else if (isPersistent
                    || !context.phase().isLinked()
                    || (link.checksSends() || sends.isWatched()) && sends.isFirstTo(destination)) {
                return sends.sendConfirmed(message, isAwaited);
            }
            sends.sendUnconfirmed(message);
            return 0;
        } finally {
            monitor.unlock();
        }
    }

    /** Blocks until the message with this sequence is safe with the broker; throws if it was refused. */
    public void awaitSent(long sequence, String destination) throws JMSException {
        monitor.lock();
        try {
            Failure refusal = sends.awaitOutcome(sequence, "send destination=" + destination);
            if (refusal != null) {
                throw refusal.toException();
            }
        } finally {
            monitor.unlock();
        }
    }

    /** Whether the outcome of this sequence is known. Lock held. */
    public boolean isSettled(long sequence) {
        assert monitor.isHeld();
        return sends.log().isSettled(sequence);
    }

    /** Why this sequence was refused, null if it was not; to be asked once. Lock held. */
    public JMSException takeRejection(long sequence) {
        assert monitor.isHeld();
        Failure rejection = sends.log().takeRejection(sequence);
        return rejection == null ? null : rejection.toException();
    }

    /**
     * Blocks until the transaction is durable. Interrupted or out of time, the next call on the session learns the outcome
     * first.
     *
     * @throws jakarta.jms.TransactionRolledBackException if it took no effect
     */
    public void commit() throws JMSException {
        commit("commit", Transaction::rolledBack);
    }

    /**
     * Acknowledges all that a session without transactions has shown, in the way of a commit: so it takes effect as a whole,
     * and a lost connection leaves no doubt whether it did. Blocks until that is durable.
     *
     * @throws JMSException if some of it went to others while the connection was lost; then nothing is acknowledged, and
     *     what is still there comes again
     */
    public void acknowledge() throws JMSException {
        commit("acknowledge", reason -> Transaction.taken());
    }

    private void commit(String what, Function<Failure, JMSException> rejection) throws JMSException {
        monitor.lock();
        try {
            checkNotEnded();
            throwIfRejected(transaction.awaitSettled(), rejection);
            monitor.await(this::canCommit, context.answer(what));
            // A close may have rolled the transaction back meanwhile, which leaves it empty but not committed.
            checkNotEnded();
            throwIfRejected(transaction.doom(), rejection);
            if (!transaction.isEmpty()) {
                transaction.commit();
                throwIfRejected(transaction.awaitSettled(), rejection);
                receiving.forgetSettled();
            }
        } finally {
            monitor.unlock();
        }
    }

    /** An empty transaction needs no broker: listener containers commit one after each receive that times out. */
    private boolean canCommit() {
        return context.phase().isLinked() || transaction.isEmpty() && !monitor.isOver();
    }

    /** A rejected commit has had no effect; the broker still needs to be told that the transaction is over. */
    private void throwIfRejected(Failure reason, Function<Failure, JMSException> rejection) throws JMSException {
        if (reason != null) {
            recoverAll();
            throw rejection.apply(reason);
        }
    }

    /**
     * Acknowledges one delivery alone, likewise; nothing if it was acknowledged or given back.
     *
     * @throws JMSException if it went to others while the connection was lost
     */
    public void acknowledgeOnly(ClientConsumer consumer, Delivery delivery) throws JMSException {
        monitor.lock();
        try {
            checkNotEnded();
            monitor.await(context.phase()::isLinked, context.answer("acknowledge"));
            checkNotEnded();
            boolean isTaken = consumer.deliveries().takeLost(delivery.id());
            if (!isTaken && consumer.deliveries().acknowledgeAlone(delivery.id())) {
                isTaken = sends.awaitOutcome(sends.commit(consumer, delivery.id()), "acknowledge") != null;
                receiving.forgetSettled();
            }
            if (isTaken) {
                throw Transaction.taken();
            }
        } finally {
            monitor.unlock();
        }
    }

    /** Blocks until the broker has back what was not acknowledged, and has dropped the transaction. */
    public void recover() throws JMSException {
        monitor.lock();
        try {
            checkNotEnded();
            if (transaction.awaitSettled() != null || !transaction.isEmpty() || receiving.hasLoaded()) {
                recoverAll();
            }
        } finally {
            monitor.unlock();
        }
    }

    /** Blocks until the broker has back what was sent ahead, too: what somebody else gave back comes before that. */
    public void returnAhead() throws JMSException {
        monitor.lock();
        try {
            checkNotEnded();
            recoverAll();
        } finally {
            monitor.unlock();
        }
    }

    private void recoverAll() throws JMSException {
        SessionRequests.Request request = beginRecovery();
        requests.await(request, "recover");
        request.throwIfRefused();
    }

    private SessionRequests.Request beginRecovery() {
        receiving.beginRecovery();
        transaction.reset();
        return requests.begin(receiving::recoverFrame, () -> receiving.endRecovery(isTransacted));
    }
}
