package io.epona.jms.link;

import io.epona.jms.branch.BranchLink;
import io.epona.jms.branch.SessionBranches;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.receive.Acknowledgements;
import io.epona.jms.receive.Browsing;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerFlow;
import io.epona.jms.receive.ConsumerLifecycle;
import io.epona.jms.receive.ConsumerOpening;
import io.epona.jms.receive.Consumers;
import io.epona.jms.receive.Delivery;
import io.epona.jms.receive.Frames;
import io.epona.jms.receive.Loading;
import io.epona.jms.receive.Receiving;
import io.epona.jms.send.Sends;
import io.epona.jms.send.Transaction;
import io.epona.jms.session.CloseLimit;
import io.epona.jms.session.Failure;
import io.epona.jms.session.Frame;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.IntFunction;

/**
 * A session as the broker knows it: sends, acknowledges, commits, and survives the loss of the link. Any thread; methods
 * that block say so, and wait out an outage.
 */
public final class ClientSession implements SessionBranches.Owner {
    private static final Failure CLOSED = new Failure(ErrorCode.CLOSED, "session is closed");

    private final BranchLink link;
    private final long producerId;
    private final SessionMonitor monitor;
    private final SessionContext context;
    private final SessionRequests requests;
    private final Acknowledgements acknowledgements;
    private final Transaction transaction;
    private final ConsumerFlow flow;
    private final Receiving receiving;
    private final TransactionControl transactions;
    private final SessionSender sender;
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
        this.context = context;
        int number = context.number();
        monitor = context.monitor();
        Sends sends = new Sends(context);
        requests = new SessionRequests(context, () -> link.addRequest(number));
        Consumers consumers = new Consumers(context.writer());
        acknowledgements = new Acknowledgements(context, consumers);
        transaction = new Transaction(sends, consumers);
        flow = new ConsumerFlow(context.writer(), consumers.fence());
        ConsumerOpening consumerOpening = new ConsumerOpening(context, consumers, flow, requests, link::report);
        branches = new SessionBranches(context, this, link, sends, consumers, acknowledgements, requests);
        SessionOpening opening = new SessionOpening(
                context, sends, consumerOpening, acknowledgements, requests, transaction, branches.work());
        receiving = new Receiving(context, link, consumers, flow, consumerOpening, acknowledgements, requests);
        transactions = new TransactionControl(context, this, sends, transaction, requests, receiving, isTransacted);
        sender = new SessionSender(context, this, link, sends, branches, transactions);
        browsing = new Browsing(context, requests);
        administration = new Administration(context, requests, link);
        loading = new Loading(context, link, requests, receiving, flow);
        openRequest = requests.addFrameless(() -> {});
        events = new SessionEvents(context, openRequest.number(), producerId, sends, requests, opening);
    }

    public SessionMonitor monitor() {
        return monitor;
    }

    public SessionSender sender() {
        return sender;
    }

    public TransactionControl transactions() {
        return transactions;
    }

    public ConsumerLifecycle consumers() {
        return receiving.lifecycle();
    }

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
                consumers().beginCloseAll();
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
            last = transactions.beginRecovery();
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
        consumers().forgetSettled();
    }

    @Override
    public void onBranchOver(boolean isUndone) throws JMSException {
        boolean isToEnd;
        monitor.lock();
        try {
            isToEnd = isCloseDue && !isEnded && !link.sharedBranches().involves(branches);
            // What comes back comes before what has been sent ahead, so that goes back, too.
            boolean isIdle = !isToEnd && !isEnded && !branches.work().isActive() && transaction.isEmpty();
            if (isUndone && isIdle && consumers().hasConsumers()) {
                transactions.recoverAll();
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
}
