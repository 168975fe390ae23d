package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.AcknowledgementBatcher;
import io.epona.jms.receive.BrowseRequestSender;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerFlowControl;
import io.epona.jms.receive.ConsumerLifecycle;
import io.epona.jms.receive.ConsumerOpener;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.ServerSessionLoader;
import io.epona.jms.receive.SessionConsumerSet;
import io.epona.jms.receive.SessionReceiver;
import io.epona.jms.receive.SessionRequestEncoder;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.LinkState;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.jms.xa.XaSessionTransport;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * The protocol side of a JMS session: owns its sender, consumers, transaction and XA branches, and closes them. It
 * survives reconnects. Any thread; blocking methods are marked, and wait through an outage.
 */
public final class ClientSession implements SessionXaBranches.Owner {
    private static final ErrorCodeAndText CLOSED = new ErrorCodeAndText(ErrorCode.CLOSED, "session is closed");

    private final XaSessionTransport transport;
    private final long producerId;
    private final int sessionNumber;
    private final SessionLink link;
    private final SessionLock lock;
    private final SendFlowControlWindow sends;
    private final SessionConsumerSet consumers;
    private final RequestsAwaitingResponse requests;
    private final AcknowledgementBatcher acknowledgements;
    private final LocalTransactionState transaction;
    private final ConsumerFlowControl flow;
    private final SessionReceiver receiving;
    private final TransactionParticipant transactions;
    private final SessionSender sender;
    private final SessionXaBranches branches;
    private final RequestsAwaitingResponse.Request openRequest;
    private final SessionOpener opener;
    private final SessionEventHandler events;
    private final BrowseRequestSender browsing;
    private final AdminRequestSender administration;
    private final ServerSessionLoader loader;
    /** Guarded by the monitor. */
    private boolean isCloseDeferred;

    private boolean isEnded;
    private boolean isReleased;

    ClientSession(
            XaSessionTransport transport,
            int sessionNumber,
            EponaUri uri,
            FrameWriter writer,
            SessionLink link,
            long producerId,
            boolean isTransacted) {
        this.transport = transport;
        this.producerId = producerId;
        this.sessionNumber = sessionNumber;
        this.link = link;
        this.lock = link.lock();
        sends = new SendFlowControlWindow(sessionNumber, uri, writer, link);
        requests = new RequestsAwaitingResponse(writer, link, () -> transport.addRequest(sessionNumber));
        consumers = new SessionConsumerSet(writer);
        acknowledgements = new AcknowledgementBatcher(sessionNumber, writer, link, transport, consumers);
        flow = new ConsumerFlowControl(writer, lock, transport, consumers.orderGuard());
        ConsumerOpener consumerOpening =
                new ConsumerOpener(sessionNumber, uri, writer, lock, consumers, flow, requests, transport);
        transaction = new LocalTransactionState(sends, consumers, consumerOpening);
        branches = new SessionXaBranches(
                sessionNumber,
                uri,
                writer,
                link,
                this,
                transport,
                sends,
                consumers,
                acknowledgements,
                requests,
                transaction);
        opener = new SessionOpener(
                writer, link, sends, consumerOpening, acknowledgements, requests, transaction, branches);
        receiving = new SessionReceiver(
                sessionNumber,
                uri,
                writer,
                link,
                transport,
                consumers,
                flow,
                consumerOpening,
                acknowledgements,
                requests);
        transactions =
                new TransactionParticipant(uri, link, this, sends, transaction, requests, receiving, isTransacted);
        sender = new SessionSender(uri, writer, link, this, transport, sends, branches, transactions);
        browsing = new BrowseRequestSender(sessionNumber, uri, link, requests);
        administration = new AdminRequestSender(lock, requests, transport);
        loader = new ServerSessionLoader(link, transport, requests, receiving, flow);
        openRequest = requests.addFrameless(() -> {});
        events = new SessionEventHandler(
                sessionNumber, uri, link, openRequest.number(), producerId, sends, requests, opener, transport::report);
    }

    public SessionLock lock() {
        return lock;
    }

    public SessionLink link() {
        return link;
    }

    public SessionSender sender() {
        return sender;
    }

    public TransactionParticipant transactions() {
        return transactions;
    }

    public ConsumerLifecycle consumers() {
        return receiving.lifecycle();
    }

    public SessionReceiver receiving() {
        return receiving;
    }

    /**
     * Peeks at the delivery that {@link SessionReceiver#next} would return, without consuming it; null if there is
     * none. Lock held.
     *
     * @throws JMSException if the connection has failed permanently
     */
    public InboundDelivery peekDelivery(ClientConsumer consumer) throws JMSException {
        assert lock.isHeld();
        link.checkAlive();
        receiving.onDemand(consumer);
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
        return transport.closeDeadline();
    }

    /** The number of the shard that it is on; 0 without shards. */
    public int shard() {
        return transport.shard();
    }

    public int protocolVersion() {
        return transport.protocolVersion();
    }

    int number() {
        return sessionNumber;
    }

    SessionEventHandler events() {
        return events;
    }

    /** Identifies the session's sends to brokers. Random, and therefore unique. */
    @Override
    public long producerId() {
        return producerId;
    }

    /**
     * Blocks until the broker has opened the session, or a condition holds whose change is signalled like a response.
     *
     * @return whether the broker has opened it
     */
    public boolean awaitOpen(BooleanSupplier isDeferred) throws JMSException {
        lock.lock();
        try {
            link.await(() -> openRequest.isComplete() || isDeferred.getAsBoolean(), link.responseWait("open session"));
            openRequest.throwIfRejected();
            return openRequest.isComplete();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Like {@link #awaitOpen}, but does not wait for a silent shard that the session does not
     * {@linkplain SessionLink#setNeeded need}.
     */
    public void awaitOpenUnlessSilent(BooleanSupplier isDeferred) throws JMSException {
        String what = "open session";
        lock.lock();
        try {
            // A new session is down until the event loop has added it to its link.
            link.await(() -> link.state() != LinkState.DOWN || isDeferred.getAsBoolean(), link.responseWait(what));
            link.await(
                    () -> openRequest.isComplete() || isDeferred.getAsBoolean(),
                    link.requestWait(LinkCall.SHARD_EXCHANGE, what));
            openRequest.throwIfRejected();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the broker has never opened the session, and the application has no work in it. Lock held. */
    public boolean isRefused() {
        return openRequest.rejection() != null
                && !transactions.hasWork()
                && !consumers().hasConsumers();
    }

    /**
     * Closes the session. Blocks until the broker has confirmed all acknowledgements and rolled back uncommitted or
     * unacknowledged work, and releases all calls that are blocked on the session. Requests that did not reach the
     * broker in time are sent later, as long as the connection stays open.
     *
     * @param isConnectionClosing whether the connection is closed next
     * @throws JMSException if acknowledgements were not confirmed in time, so that messages may be redelivered
     */
    public void close(CloseDeadline deadline, boolean isConnectionClosing) throws JMSException {
        lock.lock();
        try {
            if (!link.hasFailed() && transport.sharedBranches().involves(branches)) {
                // The transaction manager still needs this session to complete its XA branches.
                isCloseDeferred = true;
                consumers().beginCloseAll();
                return;
            }
        } finally {
            lock.unlock();
        }
        end(deadline, isConnectionClosing);
    }

    /** Ends a session that the application has never got, without waiting. */
    public void discard() {
        lock.lock();
        try {
            isEnded = true;
            if (link.hasFailed() || !opener.hasOpened()) {
                requests.seal(null);
                release();
            } else {
                requests.seal(requests.begin(
                        number -> SessionRequestEncoder.closeSession(number, sessionNumber), this::release));
            }
        } finally {
            lock.unlock();
        }
    }

    /** During a close, fails the calls that wait for the broker if the outage has outlasted the close deadline. */
    public void failCallsAfterOutage() {
        lock.lock();
        try {
            if (link.isOutOfTime(transport.closeDeadline())) {
                link.close(CLOSED);
            }
        } finally {
            lock.unlock();
        }
    }

    private void end(CloseDeadline deadline, boolean isConnectionClosing) throws JMSException {
        boolean isConfirmed = true;
        lock.lock();
        try {
            isEnded = true;
            if (link.hasFailed()) {
                release();
            } else if (!opener.hasOpened()) {
                // No broker has opened the session, so drop it locally. Otherwise a shard that is down would, on its
                // return, be sent every session that was closed meanwhile.
                discard();
            } else {
                consumers().onSessionClosing();
                isConfirmed = acknowledgements.awaitConfirmed(deadline);
                endAtBroker(deadline, isConnectionClosing);
            }
            acknowledgements.close();
            link.close(CLOSED);
        } finally {
            lock.unlock();
        }
        if (!isConfirmed) {
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "closed before all acknowledgements were confirmed: messages may be redelivered");
        }
    }

    private void endAtBroker(CloseDeadline deadline, boolean isConnectionClosing) {
        RequestsAwaitingResponse.Request last = null;
        if (!transaction.isEmpty() && (link.allows(LinkCall.REQUEST_FRAME) || !isConnectionClosing)) {
            last = transactions.beginRecovery();
        }
        if (!isConnectionClosing) {
            IntFunction<OutgoingFrame> close = number -> SessionRequestEncoder.closeSession(number, sessionNumber);
            last = mayCloseEarly() ? requests.beginEarly(close, this::release) : requests.begin(close, this::release);
        }
        requests.seal(isConnectionClosing ? null : last);
        if (last != null) {
            link.awaitClosed(last::mayReturn, deadline, "sessionClose");
        }
        if (isConnectionClosing || link.hasFailed()) {
            release();
        }
    }

    /** Whether the session has nothing left that its close would hand over to other clients. */
    private boolean mayCloseEarly() {
        return requests.areAllEarly() && sends.isAllSettled() && consumers().areAllClosedAndSettled();
    }

    /**
     * Stops routing frames here and frees the buffers: the application may keep the session, if only through a message.
     */
    private void release() {
        // By the time of a second call, the number may belong to another session.
        if (!isReleased) {
            isReleased = true;
            transport.remove(sessionNumber);
        }
        consumers.dropPrefetched();
    }

    /** Sends a request that concerns the connection, not this session. Blocks until the response arrives. */
    RequestsAwaitingResponse.Request request(IntFunction<OutgoingFrame> frame, String what) throws JMSException {
        lock.lock();
        try {
            return requests.call(frame, what);
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #request}, but does not block. */
    RequestsAwaitingResponse.Request beginRequest(IntFunction<OutgoingFrame> frame) {
        lock.lock();
        try {
            return requests.begin(frame, () -> {});
        } finally {
            lock.unlock();
        }
    }

    /** Whether the broker has executed a request. */
    boolean hasSucceeded(RequestsAwaitingResponse.Request request) {
        lock.lock();
        try {
            return request.isComplete() && request.rejection() == null;
        } finally {
            lock.unlock();
        }
    }

    /** Called when the connection has failed permanently or is closed. Event loop. */
    void fail(ErrorCodeAndText reason) {
        lock.lock();
        try {
            try {
                branches.abandon();
            } catch (RuntimeException e) {
                // Damaged state must not keep the calls of this session, or of the next, waiting.
                lock.scope().fail(e);
            }
            events.onFailure(reason);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void checkNotEnded() throws JMSException {
        assert lock.isHeld();
        if (isEnded) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "session is closed");
        }
    }

    /** Whether the session's close is deferred until its XA branches complete. */
    boolean isCloseDeferred() {
        return isCloseDeferred && !isEnded;
    }

    @Override
    public void forgetSettled() {
        consumers().forgetSettled();
    }

    @Override
    public boolean isRecovering() {
        return transactions.isRecovering();
    }

    @Override
    public void onBranchCompleted(boolean isUndone) throws JMSException {
        boolean isToEnd;
        lock.lock();
        try {
            isToEnd = isCloseDeferred && !isEnded && !transport.sharedBranches().involves(branches);
            // Requeued messages must be delivered before prefetched ones, so those are returned too.
            boolean isIdle = !isToEnd && !isEnded && !branches.work().isActive() && transaction.isEmpty();
            if (isUndone && isIdle && consumers().hasConsumers()) {
                transactions.recoverAll();
            }
        } finally {
            lock.unlock();
        }
        if (isToEnd) {
            end(transport.closeDeadline(), false);
        }
    }

    /** Blocks until the broker has deleted the durable subscription. */
    public void unsubscribe(String subscription) throws JMSException {
        lock.lock();
        try {
            RequestsAwaitingResponse.Request request = requests.call(
                    number -> SessionRequestEncoder.unsubscribe(number, subscription),
                    "unsubscribe subscription=" + subscription);
            ErrorCodeAndText rejection = request.rejection();
            boolean wasDoneBefore =
                    request.isRepeated() && rejection != null && rejection.code() == ErrorCode.NO_SUCH_SUBSCRIPTION;
            if (!wasDoneBefore) {
                request.throwIfRejected();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link SendFlowControlWindow#canReplay}, with the XA branches. Takes the lock. */
    boolean canReplaySends(long arrivedNs) {
        lock.lock();
        try {
            return sends.canReplay(arrivedNs) && branches.work().canReplay();
        } finally {
            lock.unlock();
        }
    }
}
