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
 * The protocol side of a JMS session: owns its sender, consumers, transaction and XA branches, and closes them. It
 * survives reconnects. Any thread; blocking methods are marked, and wait through an outage.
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
     * Peeks at the delivery that {@link Receiving#next} would return, without consuming it; null if there is none. Lock
     * held.
     *
     * @throws JMSException if the connection has failed permanently
     */
    public Delivery upcoming(ClientConsumer consumer) throws JMSException {
        assert monitor.isHeld();
        monitor.checkAlive();
        boolean isThere = flow.mayShow(consumer) && consumer.deliveries().hasWaiting();
        return isThere ? consumer.deliveries().firstWaiting(1).get(0) : null;
    }

    public SessionBranches branches() {
        return branches;
    }

    public Browsing browsing() {
        return browsing;
    }

    public Administration administration() {
        return administration;
    }

    /** Loads a connection consumer's messages into server sessions. */
    public Loading loading() {
        return loading;
    }

    /** Returns the deadline for a close that starts now. */
    public CloseLimit closeLimit() {
        return link.closeLimit();
    }

    int number() {
        return context.number();
    }

    SessionEvents events() {
        return events;
    }

    /** Identifies the session's sends to brokers. Random, and therefore unique. */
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
     * Closes the session. Blocks until the broker has confirmed all acknowledgements and rolled back uncommitted or
     * unacknowledged work, and releases all calls that are blocked on the session. Requests that did not reach the
     * broker in time are sent later, as long as the connection stays open.
     *
     * @param isConnectionClosing whether the connection is closed next
     * @throws JMSException if acknowledgements were not confirmed in time, so that messages may be redelivered
     */
    public void close(CloseLimit limit, boolean isConnectionClosing) throws JMSException {
        monitor.lock();
        try {
            if (!monitor.hasFailed() && link.sharedBranches().involves(branches)) {
                // The transaction manager still needs this session to complete its XA branches.
                isCloseDue = true;
                consumers().beginCloseAll();
                return;
            }
        } finally {
            monitor.unlock();
        }
        end(limit, isConnectionClosing);
    }

    /** During a close, fails the calls that wait for the broker if the outage has outlasted the close deadline. */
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
                    "closed before all acknowledgements were confirmed: messages may be redelivered");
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
            // While disconnected there is no need to wait: the response would change nothing.
            SessionRequests.Request awaited = last;
            monitor.awaitAnswer(() -> awaited.isAnswered() || !context.phase().isOnLink(), limit, "sessionClose");
        }
        if (isConnectionClosing || monitor.hasFailed()) {
            link.remove(context.number());
        }
    }

    /** Sends a request that concerns the connection, not this session. Blocks until the response arrives. */
    SessionRequests.Request ask(IntFunction<Frame> frame, String what) throws JMSException {
        monitor.lock();
        try {
            return requests.ask(frame, what);
        } finally {
            monitor.unlock();
        }
    }

    /** Called when the connection has failed permanently or is closed. Event loop. */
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

    /** Whether the session's close is deferred until its XA branches complete. */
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
            // Requeued messages must be delivered before prefetched ones, so those are returned too.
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
