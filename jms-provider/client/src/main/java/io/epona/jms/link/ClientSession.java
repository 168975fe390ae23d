package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.AcknowledgementBatcher;
import io.epona.jms.receive.BrowseRequestSender;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ClientSessionReceiver;
import io.epona.jms.receive.ConsumerFlowControl;
import io.epona.jms.receive.ConsumerLifecycle;
import io.epona.jms.receive.ConsumerOpener;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.ServerSessionLoader;
import io.epona.jms.receive.SessionConsumerSet;
import io.epona.jms.receive.SessionRequestEncoder;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.ClientErrorCodeAndText;
import io.epona.jms.session.ClientFrameWriter;
import io.epona.jms.session.ClientSessionLock;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.jms.xa.XaSessionTransport;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.IntFunction;

/**
 * The protocol side of a JMS session: owns its sender, consumers, transaction and XA branches, and closes them. It
 * survives reconnects. Any thread; blocking methods are marked, and wait through an outage.
 */
public final class ClientSession implements SessionXaBranches.Owner {
    private static final ClientErrorCodeAndText CLOSED =
            new ClientErrorCodeAndText(ErrorCode.CLOSED, "session is closed");

    private final XaSessionTransport link;
    private final long producerId;
    private final int sessionNumber;
    private final ClientSessionLock monitor;
    private final SendFlowControlWindow sends;
    private final SessionConsumerSet consumers;
    private final RequestsAwaitingResponse requests;
    private final AcknowledgementBatcher acknowledgements;
    private final LocalTransactionState transaction;
    private final ConsumerFlowControl flow;
    private final ClientSessionReceiver receiving;
    private final SessionTransactionControl transactions;
    private final ClientSessionSender sender;
    private final SessionXaBranches branches;
    private final RequestsAwaitingResponse.Request openRequest;
    private final ClientSessionEventHandler events;
    private final BrowseRequestSender browsing;
    private final AdminRequestSender administration;
    private final ServerSessionLoader loader;
    /** Guarded by the monitor. */
    private boolean isCloseDeferred;

    private boolean isEnded;

    ClientSession(
            XaSessionTransport link,
            int sessionNumber,
            EponaUri uri,
            ClientFrameWriter writer,
            ClientSessionLock monitor,
            long producerId,
            boolean isTransacted) {
        this.link = link;
        this.producerId = producerId;
        this.sessionNumber = sessionNumber;
        this.monitor = monitor;
        sends = new SendFlowControlWindow(sessionNumber, uri, writer, monitor);
        requests = new RequestsAwaitingResponse(writer, monitor, () -> link.addRequest(sessionNumber));
        consumers = new SessionConsumerSet(writer);
        acknowledgements = new AcknowledgementBatcher(sessionNumber, writer, monitor, consumers);
        transaction = new LocalTransactionState(sends, consumers);
        flow = new ConsumerFlowControl(writer, consumers.fence());
        ConsumerOpener consumerOpening =
                new ConsumerOpener(sessionNumber, uri, writer, monitor, consumers, flow, requests, link::report);
        branches = new SessionXaBranches(
                sessionNumber, uri, writer, monitor, this, link, sends, consumers, acknowledgements, requests);
        ClientSessionOpener opening = new ClientSessionOpener(
                writer, monitor, sends, consumerOpening, acknowledgements, requests, transaction, branches.work());
        receiving = new ClientSessionReceiver(
                sessionNumber,
                uri,
                writer,
                monitor,
                link,
                consumers,
                flow,
                consumerOpening,
                acknowledgements,
                requests);
        transactions =
                new SessionTransactionControl(monitor, this, sends, transaction, requests, receiving, isTransacted);
        sender = new ClientSessionSender(uri, writer, monitor, this, link, sends, branches, transactions);
        browsing = new BrowseRequestSender(sessionNumber, uri, monitor, requests);
        administration = new AdminRequestSender(monitor, requests, link);
        loader = new ServerSessionLoader(writer, monitor, link, requests, receiving, flow);
        openRequest = requests.addFrameless(() -> {});
        events = new ClientSessionEventHandler(
                sessionNumber, uri, monitor, openRequest.number(), producerId, sends, requests, opening);
    }

    public ClientSessionLock monitor() {
        return monitor;
    }

    public ClientSessionSender sender() {
        return sender;
    }

    public SessionTransactionControl transactions() {
        return transactions;
    }

    public ConsumerLifecycle consumers() {
        return receiving.lifecycle();
    }

    public ClientSessionReceiver receiving() {
        return receiving;
    }

    /**
     * Peeks at the delivery that {@link ClientSessionReceiver#next} would return, without consuming it; null if there is none. Lock
     * held.
     *
     * @throws JMSException if the connection has failed permanently
     */
    public InboundDelivery peekDelivery(ClientConsumer consumer) throws JMSException {
        assert monitor.isHeld();
        monitor.checkAlive();
        boolean isThere = flow.mayDeliver(consumer) && consumer.deliveries().hasPrefetched();
        return isThere ? consumer.deliveries().firstPrefetched(1).get(0) : null;
    }

    public SessionXaBranches branches() {
        return branches;
    }

    public BrowseRequestSender browsing() {
        return browsing;
    }

    public AdminRequestSender administration() {
        return administration;
    }

    /** Loads a connection consumer's messages into server sessions. */
    public ServerSessionLoader loader() {
        return loader;
    }

    /** Returns the deadline for a close that starts now. */
    public CloseDeadline closeDeadline() {
        return link.closeDeadline();
    }

    int number() {
        return sessionNumber;
    }

    ClientSessionEventHandler events() {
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
            openRequest.throwIfRejected();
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
    public void close(CloseDeadline limit, boolean isConnectionClosing) throws JMSException {
        monitor.lock();
        try {
            if (!monitor.hasFailed() && link.sharedBranches().involves(branches)) {
                // The transaction manager still needs this session to complete its XA branches.
                isCloseDeferred = true;
                consumers().beginCloseAll();
                return;
            }
        } finally {
            monitor.unlock();
        }
        end(limit, isConnectionClosing);
    }

    /** During a close, fails the calls that wait for the broker if the outage has outlasted the close deadline. */
    public void failCallsAfterOutage() {
        monitor.lock();
        try {
            if (monitor.isOutOfTime(link.closeDeadline())) {
                monitor.close(CLOSED);
            }
        } finally {
            monitor.unlock();
        }
    }

    private void end(CloseDeadline limit, boolean isConnectionClosing) throws JMSException {
        boolean isConfirmed = true;
        monitor.lock();
        try {
            isEnded = true;
            if (monitor.hasFailed()) {
                release();
            } else {
                isConfirmed = acknowledgements.awaitConfirmed(limit);
                endAtBroker(limit, isConnectionClosing);
            }
            acknowledgements.close();
            monitor.close(CLOSED);
        } finally {
            monitor.unlock();
        }
        if (!isConfirmed) {
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "closed before all acknowledgements were confirmed: messages may be redelivered");
        }
    }

    private void endAtBroker(CloseDeadline limit, boolean isConnectionClosing) {
        RequestsAwaitingResponse.Request last = null;
        if (!transaction.isEmpty() && (monitor.isLinked() || !isConnectionClosing)) {
            last = transactions.beginRecovery();
        }
        if (!isConnectionClosing) {
            last = requests.begin(number -> SessionRequestEncoder.closeSession(number, sessionNumber), this::release);
        }
        requests.seal(isConnectionClosing ? null : last);
        if (last != null) {
            // While disconnected there is no need to wait: the response would change nothing.
            RequestsAwaitingResponse.Request awaited = last;
            monitor.awaitAnswer(() -> awaited.isComplete() || !monitor.isOnLink(), limit, "sessionClose");
        }
        if (isConnectionClosing || monitor.hasFailed()) {
            release();
        }
    }

    /** Stops routing frames here and frees the buffers: the application may keep the session, if only through a message. */
    private void release() {
        link.remove(sessionNumber);
        consumers.dropPrefetched();
        sends.log().trimBuffers();
        branches.work().trimBuffers();
    }

    /** Sends a request that concerns the connection, not this session. Blocks until the response arrives. */
    RequestsAwaitingResponse.Request request(IntFunction<OutgoingFrame> frame, String what) throws JMSException {
        monitor.lock();
        try {
            return requests.call(frame, what);
        } finally {
            monitor.unlock();
        }
    }

    /** Called when the connection has failed permanently or is closed. Event loop. */
    void fail(ClientErrorCodeAndText reason) {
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
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "session is closed");
        }
    }

    /** Whether the session's close is deferred until its XA branches complete. */
    boolean isCloseDeferred() {
        return isCloseDeferred && !isEnded;
    }

    @Override
    public void wakeConsumers() {
        receiving.wakeConsumers();
    }

    @Override
    public void forgetSettled() {
        consumers().forgetSettled();
    }

    @Override
    public void onBranchCompleted(boolean isUndone) throws JMSException {
        boolean isToEnd;
        monitor.lock();
        try {
            isToEnd = isCloseDeferred && !isEnded && !link.sharedBranches().involves(branches);
            // Requeued messages must be delivered before prefetched ones, so those are returned too.
            boolean isIdle = !isToEnd && !isEnded && !branches.work().isActive() && transaction.isEmpty();
            if (isUndone && isIdle && consumers().hasConsumers()) {
                transactions.recoverAll();
            }
        } finally {
            monitor.unlock();
        }
        if (isToEnd) {
            end(link.closeDeadline(), false);
        }
    }

    /** Blocks until the broker has deleted the durable subscription. */
    public void unsubscribe(String subscription) throws JMSException {
        monitor.lock();
        try {
            RequestsAwaitingResponse.Request request = requests.call(
                    number -> SessionRequestEncoder.unsubscribe(number, subscription),
                    "unsubscribe subscription=" + subscription);
            ClientErrorCodeAndText rejection = request.rejection();
            boolean wasDoneBefore =
                    request.isRepeated() && rejection != null && rejection.code() == ErrorCode.NO_SUCH_SUBSCRIPTION;
            if (!wasDoneBefore) {
                request.throwIfRejected();
            }
        } finally {
            monitor.unlock();
        }
    }
}
