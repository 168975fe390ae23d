package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.listener.CompletionListenerDispatcher;
import io.epona.jms.listener.ListenerThreadPool;
import io.epona.jms.listener.MessageListenerDispatcher;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.jms.message.MessageAcknowledgeCallback;
import io.epona.jms.message.ReceivedDuplicateIds;
import io.epona.jms.migration.ForeignSyntaxCheck;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.SubscriptionOptions;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.shard.ShardConsumer;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.jms.shard.XaCoordinator;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The state behind a JMS session, shared by its producers and consumers: acknowledgement mode, listener dispatch,
 * transaction and close. Any thread.
 */
final class JmsSessionState {
    private static final AsyncLogger LOG = AsyncLogger.of(JmsSessionState.class);
    private static final long STOP_POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private final SessionOwnerConnection connection;
    private final ShardedSession protocolSession;
    private final SessionLock lock;
    private final StarvationTimer starvation;
    private final GroupKeepers groupKeepers = new GroupKeepers();
    private final int mode;
    private final boolean isXa;
    private final MessageListenerDispatcher dispatcher;
    private final CompletionListenerDispatcher completions;
    private final JmsMessageSender sender;
    private final ServerSessionRunner loaded;
    private final JmsMessageDecoder decoder;
    private final MessageAcknowledgeCallback acknowledger = this::acknowledge;
    private final SessionCloser closer;
    private final ReceivedDuplicateIds receivedIds = new ReceivedDuplicateIds();
    /** Guarded by the monitor. */
    private final Set<EponaConsumer> consumers = new LinkedHashSet<>();

    /** Null until a consumer's listener is called. */
    private JmsMessageDecoder listenerDecoder;

    private volatile boolean isClosed;

    private JmsSessionState(SessionOwnerConnection connection, ShardedSession protocolSession, int mode, boolean isXa) {
        this.isXa = isXa;
        this.connection = connection;
        this.protocolSession = protocolSession;
        this.lock = protocolSession.lock();
        this.decoder = newDecoder();
        this.mode = mode;
        ListenerThreadPool threads = connection.listenerThreads();
        this.dispatcher = new MessageListenerDispatcher(protocolSession.link(), threads);
        this.completions = new CompletionListenerDispatcher(
                protocolSession.link(), threads, protocolSession.firstSender().completionBacklogLimit());
        lock.onArrival(() -> {
            dispatcher.scheduleIfReady();
            completions.scheduleIfReady();
        });
        this.sender = new JmsMessageSender(protocolSession, completions, connection.foreignSyntax(), receivedIds);
        this.loaded = new ServerSessionRunner(this);
        this.closer = new SessionCloser(this, connection);
        this.starvation = new StarvationTimer(lock, this::isWaitingForMessage, protocolSession::onRecalled);
        // With individual acknowledgements, other threads often work on the messages while the session waits for more.
        if (mode != SessionModeValidator.INDIVIDUAL_ACKNOWLEDGE) {
            lock.setDemand(starvation);
        }
    }

    private boolean isWaitingForMessage() {
        return dispatcher.isIdle() || consumers.stream().anyMatch(EponaConsumer::isReceiving);
    }

    GroupKeepers groupKeepers() {
        return groupKeepers;
    }

    ReceivedDuplicateIds receivedIds() {
        return receivedIds;
    }

    StarvationTimer starvation() {
        return starvation;
    }

    private JmsMessageDecoder newDecoder() {
        return new JmsMessageDecoder(
                connection.objectFilter(), connection.temporaries().forReceived());
    }

    static JmsSessionState of(SessionOwnerConnection connection, ShardedSession protocolSession, int mode) {
        return new JmsSessionState(connection, protocolSession, mode, false);
    }

    /** Creates the state of an XA session. */
    static JmsSessionState xa(SessionOwnerConnection connection, ShardedSession protocolSession) {
        return new JmsSessionState(connection, protocolSession, Session.SESSION_TRANSACTED, true);
    }

    ShardedConnection connectionLink() {
        return connection.link();
    }

    /** The acknowledgement mode for a message received now. Lock held. */
    int acknowledgeMode() {
        assert lock.isHeld();
        return isXa && !protocolSession.branches().isAssociated() ? Session.AUTO_ACKNOWLEDGE : mode;
    }

    private void checkNotXa(String method) throws JMSException {
        checkOpen();
        if (isXa) {
            throw JmsExceptionFactory.of(
                    ErrorCode.TRANSACTION_IN_PROGRESS,
                    "only the transaction manager can complete the transactions of an XA session: method=" + method);
        }
    }

    ShardedSession protocolSession() {
        return protocolSession;
    }

    XaCoordinator xa() {
        return protocolSession.branches();
    }

    MessageListenerDispatcher dispatcher() {
        return dispatcher;
    }

    JmsMessageSender sender() {
        return sender;
    }

    TemporaryDestinationFactory temporaries() throws JMSException {
        checkOpen();
        return connection.temporaries();
    }

    ForeignSyntaxCheck foreignSyntax() {
        return connection.foreignSyntax();
    }

    ServerSessionRunner loaded() {
        return loaded;
    }

    /** Whether it still dispatches to listeners. */
    boolean isOpen() {
        lock.lock();
        try {
            return !dispatcher.isEnding();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the session belongs to this connection. */
    boolean isOf(SessionOwnerConnection other) {
        return connection == other;
    }

    int mode() {
        return mode;
    }

    boolean isTransacted() {
        return mode == Session.SESSION_TRANSACTED;
    }

    void checkOpen() throws JMSException {
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "session is closed");
        }
    }

    /** Decodes a message that was delivered. Lock held. */
    EponaMessage decode(ShardConsumer consumer, InboundDelivery delivery) throws JMSException {
        assert lock.isHeld();
        return decode(decoder, consumer, delivery, delivery.takeMessage());
    }

    /** Decodes a message without consuming it. Lock held. */
    EponaMessage peek(ShardConsumer consumer, InboundDelivery delivery) throws JMSException {
        assert lock.isHeld();
        return decode(decoder, consumer, delivery, delivery.message());
    }

    /** The decoder of the consumers' listeners, which use it one at a time and without the lock. Lock held. */
    JmsMessageDecoder listenerDecoder() {
        assert lock.isHeld();
        if (listenerDecoder == null) {
            listenerDecoder = newDecoder();
        }
        return listenerDecoder;
    }

    /** Decodes a delivered message with a decoder that no other thread is using. */
    EponaMessage decode(JmsMessageDecoder own, ShardConsumer consumer, InboundDelivery delivery, byte[] encoded)
            throws JMSException {
        EponaMessage message = own.decode(encoded, 0, encoded.length, delivery.deliveryCount());
        if (delivery.isFirstInGroup()) {
            message.markFirstInGroup();
        }
        message.acknowledgeWith(
                mode == SessionModeValidator.INDIVIDUAL_ACKNOWLEDGE
                        ? () -> acknowledge(consumer, delivery, message)
                        : acknowledger);
        return message;
    }

    /** Decodes a browsed message, which needs no acknowledgement. */
    EponaMessage decodeBrowsed(InboundDelivery browsed) throws JMSException {
        lock.lock();
        try {
            byte[] encoded = browsed.takeMessage();
            return decoder.decode(encoded, 0, encoded.length, browsed.deliveryCount());
        } finally {
            lock.unlock();
        }
    }

    /** Whether the session acknowledges automatically. */
    boolean isAutomatic() {
        lock.lock();
        try {
            return isAutomaticWithLock();
        } finally {
            lock.unlock();
        }
    }

    boolean isAutomaticWithLock() {
        int current = acknowledgeMode();
        return current == Session.AUTO_ACKNOWLEDGE || current == Session.DUPS_OK_ACKNOWLEDGE;
    }

    /** Called for a message that {@code receive} returns. Lock held. */
    void onReceived(EponaMessage message) {
        if (isAutomaticWithLock()) {
            receivedIds.replaceWithAcknowledged(message);
        } else {
            receivedIds.add(message);
        }
    }

    /** Acknowledges a consumed message, if the mode is automatic. Lock held. */
    void settle(ShardConsumer consumer, InboundDelivery delivery) {
        assert lock.isHeld();
        starvation.onMessage();
        int current = acknowledgeMode();
        if (current == Session.AUTO_ACKNOWLEDGE || current == Session.DUPS_OK_ACKNOWLEDGE) {
            consumer.acknowledge(delivery, isLazy(current, delivery));
        }
    }

    /** A redelivery is acknowledged at once, so that the broker does not blame it if a later message causes a crash. */
    private static boolean isLazy(int mode, InboundDelivery delivery) {
        return mode == Session.DUPS_OK_ACKNOWLEDGE && delivery.deliveryCount() == 1;
    }

    /**
     * How many calls of {@link #settle} can wait for the next holder of the lock without a delay on the wire. Lock
     * held.
     */
    int deferrableSettlements(ShardConsumer consumer, InboundDelivery first) {
        int current = acknowledgeMode();
        return current == Session.AUTO_ACKNOWLEDGE || current == Session.DUPS_OK_ACKNOWLEDGE
                ? consumer.session().receiving().deferrableAcknowledgements(isLazy(current, first))
                : Integer.MAX_VALUE;
    }

    /** In the automatic modes the message is redelivered; in the others the application decides. */
    void onListenerFailed() {
        if (isAutomatic()) {
            // The listener may have thrown because of an interrupt, which must not prevent the redelivery.
            boolean wasInterrupted = Thread.interrupted();
            try {
                returnDeliveries();
            } catch (JMSException e) {
                LOG.warn("message could not be returned for redelivery", e);
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private void acknowledge(ShardConsumer consumer, InboundDelivery delivery, EponaMessage message)
            throws JMSException {
        checkOpen();
        consumer.acknowledgeOnly(delivery);
        receivedIds.remove(message);
    }

    /**
     * In the client and individual modes, acknowledges all consumed messages and by default blocks until that is
     * durable.
     */
    void acknowledge() throws JMSException {
        checkOpen();
        if (mode == Session.CLIENT_ACKNOWLEDGE || mode == SessionModeValidator.INDIVIDUAL_ACKNOWLEDGE) {
            protocolSession.transactions().acknowledge();
            receivedIds.clear();
        }
    }

    EponaConsumer openConsumer(EponaDestination destination, String selector, boolean isNoLocal) throws JMSException {
        return open(destination, DestinationValidator.source(destination, selector, isNoLocal));
    }

    /** Opens a consumer of a named subscription; an unshared durable one needs a client id. */
    EponaConsumer openConsumer(EponaDestination topic, String name, String selector, SubscriptionOptions options)
            throws JMSException {
        checkOpen();
        if (options.isDurable() && !options.isShared()) {
            connection.requireClientId("subscription=" + name);
        }
        return open(topic, DestinationValidator.subscription(topic, name, selector, options));
    }

    private EponaConsumer open(EponaDestination destination, ConsumerDestinationSpec spec) throws JMSException {
        checkOpen();
        foreignSyntax().check(destination);
        EponaConsumer consumer = new EponaConsumer(
                this, destination, spec, protocolSession.consumers().open(spec, connection.clientId()));
        lock.lock();
        try {
            if (!isClosed) {
                consumers.add(consumer);
                return consumer;
            }
        } finally {
            lock.unlock();
        }
        // A concurrent close has missed this consumer, and would not wait for its acknowledgements.
        consumer.close();
        throw JmsExceptionFactory.of(ErrorCode.CLOSED, "session is closed");
    }

    /** Removes a closed consumer. */
    void remove(EponaConsumer consumer) {
        lock.lock();
        try {
            consumers.remove(consumer);
            consumer.forgetKeptGroup();
        } finally {
            lock.unlock();
        }
    }

    void unsubscribe(String name) throws JMSException {
        checkOpen();
        if (name == null || name.isEmpty()) {
            throw JmsExceptionFactory.of(ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: subscription=" + name);
        }
        protocolSession.consumers().unsubscribe(connection.clientId(), DestinationValidator.requireSubscription(name));
    }

    void commit() throws JMSException {
        requireTransaction("commit");
        protocolSession.transactions().commit();
        receivedIds.clear();
    }

    void rollback() throws JMSException {
        requireTransaction("rollback");
        returnDeliveries();
    }

    private void requireTransaction(String method) throws JMSException {
        checkNotXa(method);
        requireTransacted(method, true);
        completions.checkNotInListener("Session." + method);
        completions.await();
    }

    void recover() throws JMSException {
        requireTransacted("recover", false);
        returnDeliveries();
    }

    /** Blocks until the broker has requeued the unacknowledged messages. */
    void returnDeliveries() throws JMSException {
        protocolSession.transactions().recover();
        receivedIds.clear();
    }

    private void requireTransacted(String method, boolean isRequired) throws JMSException {
        checkOpen();
        if (isTransacted() != isRequired) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "method not allowed in this session mode: method=" + method + " transacted=" + isTransacted());
        }
    }

    /** @throws jakarta.jms.IllegalStateException if called from any listener of this session */
    void checkNotInListener(String method) throws JMSException {
        dispatcher.checkNotInListener(method);
        completions.checkNotInListener(method);
    }

    /**
     * Once delivery has started, a session with a message listener is reserved for its listeners. Lock held.
     *
     * @throws jakarta.jms.IllegalStateException if a consumer has a message listener and the caller is not a listener
     */
    void checkNotReservedForListeners(String method) throws JMSException {
        assert lock.isHeld();
        if (dispatcher.isListening() && !dispatcher.isCurrent() && !completions.isListenerThread()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "a consumer of the session has a message listener: method=" + method);
        }
    }

    /**
     * Blocks until no message listener is running, as long as the connection is being stopped. Containers stop a
     * connection before they close it, so a listener's call waits through an outage no longer than it would during a
     * close.
     */
    void awaitPause() throws JMSException {
        // Skipped in a completion listener, because a message listener may be waiting for it.
        Thread listener = completions.isListenerThread() ? null : dispatcher.pollPause(0);
        if (listener == null) {
            return;
        }
        try {
            while (listener != null) {
                Thread running = listener;
                CloseDeadline deadline = protocolSession.closeDeadline();
                connection.link().forEachSessionLink(link -> link.releaseForStop(running, deadline));
                listener = dispatcher.pollPause(STOP_POLL_NS);
            }
        } finally {
            connection.link().forEachSessionLink(SessionLink::endStop);
        }
    }

    /**
     * Closes the session. Blocks until running listeners have returned, which can use the session until then,
     * completion listeners have been called, and acknowledgements are durable. A second call waits too.
     */
    void close() throws JMSException {
        closer.run();
    }

    CompletionListenerDispatcher completions() {
        return completions;
    }

    SessionCloser closer() {
        return closer;
    }

    /**
     * Makes blocked receives return null.
     *
     * @param receiver the receiving thread, null for any
     * @param isAtOnce whether to end even those that were not yet blocked at the previous call
     */
    void endReceives(Thread receiver, boolean isAtOnce) {
        lock.lock();
        try {
            consumers.forEach(consumer -> consumer.endReceive(receiver, isAtOnce));
            lock.signalArrival();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rejects all further calls, and blocks until receives have returned. That needs no deadline: a receive on a closed
     * consumer at most finishes a request, which the request timeout bounds.
     *
     * @return false if it was already closed
     */
    boolean markClosed() {
        lock.lock();
        try {
            boolean wasOpen = !isClosed;
            isClosed = true;
            consumers.forEach(EponaConsumer::markClosed);
            lock.awaitArrival(() -> consumers.stream().noneMatch(EponaConsumer::isReceiving));
            consumers.clear();
            receivedIds.clear();
            return wasOpen;
        } finally {
            lock.unlock();
        }
    }

    boolean isExpired(InboundDelivery delivery) {
        long expirationMs = delivery.expirationMs();
        return expirationMs != 0 && expirationMs <= lock.unixTimeMs();
    }
}
