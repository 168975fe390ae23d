package io.epona.jms;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.link.ClientLink;
import io.epona.jms.link.ClientSession;
import io.epona.jms.listener.Completions;
import io.epona.jms.listener.ListenerThreads;
import io.epona.jms.listener.SessionThread;
import io.epona.jms.message.Acknowledger;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.MessageDecoder;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.Delivery;
import io.epona.jms.receive.Source;
import io.epona.jms.receive.SubscriptionTerms;
import io.epona.jms.session.SessionMonitor;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state behind a JMS session, shared by its producers and consumers: acknowledgement mode, listener dispatch,
 * transaction and close. Any thread.
 */
final class SessionCore {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCore.class);
    /**
     * The decoder is replaced after this many messages, before it is tenured: references stored in old objects cause
     * work for the garbage collector.
     */
    private static final int FRESH_COUNT = 4_096;

    private final SessionHost connection;
    private final ClientSession link;
    private final SessionMonitor monitor;
    private final int mode;
    private final boolean isExternal;
    private final SessionThread thread;
    private final Completions completions;
    private final Outbox outbox;
    private final LoadedMessages loaded;
    private MessageDecoder decoder;
    private int decodedCount;
    private final Acknowledger acknowledger = this::acknowledge;
    private final SessionClosing closing;
    /** Guarded by the monitor. */
    private final List<EponaConsumer> consumers = new ArrayList<>();

    private volatile boolean isClosed;

    private SessionCore(SessionHost connection, ClientSession link, int mode, boolean isExternal) {
        this.isExternal = isExternal;
        this.connection = connection;
        this.link = link;
        this.monitor = link.monitor();
        this.decoder = new MessageDecoder(connection.objectFilter());
        this.mode = mode;
        ListenerThreads threads = connection.listenerThreads();
        this.thread = new SessionThread(monitor, threads);
        this.completions = new Completions(monitor, threads);
        monitor.onArrival(() -> {
            thread.callThread();
            completions.callThread();
        });
        this.outbox = new Outbox(link, completions);
        this.loaded = new LoadedMessages(this);
        this.closing = new SessionClosing(this, connection);
    }

    static SessionCore of(SessionHost connection, ClientSession link, int mode) {
        return new SessionCore(connection, link, mode, false);
    }

    /** Creates the state of an XA session. */
    static SessionCore external(SessionHost connection, ClientSession link) {
        return new SessionCore(connection, link, Session.SESSION_TRANSACTED, true);
    }

    ClientLink connectionLink() {
        return connection.link();
    }

    /** The acknowledgement mode for a message received now. Lock held. */
    int acknowledgeMode() {
        assert monitor.isHeld();
        return isExternal && !link.branches().work().isActive() ? Session.AUTO_ACKNOWLEDGE : mode;
    }

    private void refuseIfExternal(String method) throws JMSException {
        checkOpen();
        if (isExternal) {
            throw JmsErrors.of(
                    ErrorCode.TRANSACTION_IN_PROGRESS,
                    "only the transaction manager can complete the transactions of an XA session: method=" + method);
        }
    }

    ClientSession link() {
        return link;
    }

    SessionThread thread() {
        return thread;
    }

    Outbox outbox() {
        return outbox;
    }

    Temporaries temporaries() throws JMSException {
        checkOpen();
        return connection.temporaries();
    }

    LoadedMessages loaded() {
        return loaded;
    }

    /** Whether it still dispatches to listeners. */
    boolean isOpen() {
        monitor.lock();
        try {
            return !thread.isEnding();
        } finally {
            monitor.unlock();
        }
    }

    /** Whether the session belongs to this connection. */
    boolean isOf(SessionHost other) {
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
            throw JmsErrors.of(ErrorCode.CLOSED, "session is closed");
        }
    }

    /** Decodes a message that was delivered. Lock held. */
    EponaMessage decode(ClientConsumer consumer, Delivery delivery) throws JMSException {
        assert monitor.isHeld();
        return decode(consumer, delivery, delivery.takeMessage());
    }

    /** Decodes a message without consuming it. Lock held. */
    EponaMessage peek(ClientConsumer consumer, Delivery delivery) throws JMSException {
        assert monitor.isHeld();
        return decode(consumer, delivery, delivery.message());
    }

    private EponaMessage decode(ClientConsumer consumer, Delivery delivery, byte[] encoded) throws JMSException {
        if (++decodedCount == FRESH_COUNT) {
            decoder = new MessageDecoder(connection.objectFilter());
            decodedCount = 0;
        }
        EponaMessage message = decoder.decode(encoded, 0, encoded.length, delivery.deliveryCount());
        if (delivery.isFirstInGroup()) {
            message.markFirstInGroup();
        }
        message.acknowledgeWith(
                mode == EponaJms.INDIVIDUAL_ACKNOWLEDGE ? () -> acknowledge(consumer, delivery) : acknowledger);
        return message;
    }

    /** Decodes a browsed message, which needs no acknowledgement. */
    EponaMessage decodeBrowsed(Delivery browsed) throws JMSException {
        monitor.lock();
        try {
            byte[] encoded = browsed.takeMessage();
            return decoder.decode(encoded, 0, encoded.length, browsed.deliveryCount());
        } finally {
            monitor.unlock();
        }
    }

    /** Whether the session acknowledges automatically. */
    boolean isAutomatic() {
        monitor.lock();
        try {
            int current = acknowledgeMode();
            return current == Session.AUTO_ACKNOWLEDGE || current == Session.DUPS_OK_ACKNOWLEDGE;
        } finally {
            monitor.unlock();
        }
    }

    /** Acknowledges a consumed message, if the mode is automatic. Lock held. */
    void settle(ClientConsumer consumer, Delivery delivery) {
        assert monitor.isHeld();
        int current = acknowledgeMode();
        if (current == Session.AUTO_ACKNOWLEDGE) {
            link.receiving().acknowledge(consumer, delivery);
        } else if (current == Session.DUPS_OK_ACKNOWLEDGE) {
            link.receiving().acknowledgeLazily(consumer, delivery);
        }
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

    private void acknowledge(ClientConsumer consumer, Delivery delivery) throws JMSException {
        checkOpen();
        link.transactions().acknowledgeOnly(consumer, delivery);
    }

    /** Discards an expired message. Lock held. */
    void discard(ClientConsumer consumer, Delivery delivery) {
        assert monitor.isHeld();
        link.receiving().expire(consumer, delivery);
    }

    /** In the client and individual modes, acknowledges all consumed messages and blocks until that is durable. */
    void acknowledge() throws JMSException {
        checkOpen();
        if (mode == Session.CLIENT_ACKNOWLEDGE || mode == EponaJms.INDIVIDUAL_ACKNOWLEDGE) {
            link.transactions().acknowledge();
        }
    }

    EponaConsumer openConsumer(EponaDestination destination, String selector, boolean isNoLocal) throws JMSException {
        return open(destination, Destinations.source(destination, selector, isNoLocal));
    }

    /** Opens a consumer of a named subscription; an unshared durable one needs a client id. */
    EponaConsumer openConsumer(EponaDestination topic, String name, String selector, SubscriptionTerms terms)
            throws JMSException {
        checkOpen();
        if (terms.isDurable() && !terms.isShared()) {
            connection.requireClientId("subscription=" + name);
        }
        return open(topic, Destinations.subscription(topic, name, selector, terms));
    }

    private EponaConsumer open(EponaDestination destination, Source source) throws JMSException {
        checkOpen();
        EponaConsumer consumer = new EponaConsumer(
                this,
                destination,
                source,
                link.consumers().open(link.administration().located(source)));
        monitor.lock();
        try {
            if (!isClosed) {
                consumers.add(consumer);
                return consumer;
            }
        } finally {
            monitor.unlock();
        }
        // A concurrent close has missed this consumer, and would not wait for its acknowledgements.
        consumer.close();
        throw JmsErrors.of(ErrorCode.CLOSED, "session is closed");
    }

    /** Removes a closed consumer. */
    void remove(EponaConsumer consumer) {
        monitor.lock();
        try {
            consumers.remove(consumer);
        } finally {
            monitor.unlock();
        }
    }

    void unsubscribe(String name) throws JMSException {
        checkOpen();
        if (name == null || name.isEmpty()) {
            throw JmsErrors.of(ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: subscription=" + name);
        }
        link.unsubscribe(Destinations.requireSubscription(name));
    }

    void commit() throws JMSException {
        requireTransaction("commit");
        link.transactions().commit();
    }

    void rollback() throws JMSException {
        requireTransaction("rollback");
        returnDeliveries();
    }

    private void requireTransaction(String method) throws JMSException {
        refuseIfExternal(method);
        requireTransacted(method, true);
        completions.refuseInListener("Session." + method);
        completions.await();
    }

    void recover() throws JMSException {
        requireTransacted("recover", false);
        returnDeliveries();
    }

    /** Blocks until the broker has requeued the unacknowledged messages. */
    void returnDeliveries() throws JMSException {
        link.transactions().recover();
    }

    private void requireTransacted(String method, boolean isRequired) throws JMSException {
        checkOpen();
        if (isTransacted() != isRequired) {
            throw JmsErrors.of(
                    ErrorCode.ILLEGAL_STATE,
                    "method not allowed in this session mode: method=" + method + " transacted=" + isTransacted());
        }
    }

    /** @throws jakarta.jms.IllegalStateException if called from any listener of this session */
    void refuseInListener(String method) throws JMSException {
        thread.refuseInListener(method);
        completions.refuseInListener(method);
    }

    /**
     * Once delivery has started, a session with a message listener is reserved for its listeners. Lock held.
     *
     * @throws jakarta.jms.IllegalStateException if a consumer has a message listener and the caller is not a listener
     */
    void refuseBesideListeners(String method) throws JMSException {
        assert monitor.isHeld();
        if (thread.isListening() && !thread.isCurrent() && !completions.isOwn()) {
            throw JmsErrors.of(
                    ErrorCode.ILLEGAL_STATE, "a consumer of the session has a message listener: method=" + method);
        }
    }

    /** Blocks until no message listener is running, as long as the connection is being stopped. */
    void awaitPause() throws JMSException {
        if (!completions.isOwn()) {
            // Skipped in a completion listener, because a message listener may be waiting for it.
            thread.awaitPause();
        }
    }

    /**
     * Closes the session. Blocks until running listeners have returned, which can use the session until then,
     * completion listeners have been called, and acknowledgements are durable. A second call waits too.
     */
    void close() throws JMSException {
        closing.run();
    }

    Completions completions() {
        return completions;
    }

    SessionClosing closing() {
        return closing;
    }

    /**
     * Makes blocked receives return null.
     *
     * @param receiver the receiving thread, null for any
     * @param isAtOnce whether to end even those that were not yet blocked at the previous call
     */
    void endReceives(Thread receiver, boolean isAtOnce) {
        monitor.lock();
        try {
            consumers.forEach(consumer -> consumer.endReceive(receiver, isAtOnce));
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    /**
     * Rejects all further calls, and blocks until receives have returned. That needs no deadline: a receive on a closed
     * consumer at most finishes a request, which the request timeout bounds.
     *
     * @return false if it was already closed
     */
    boolean markClosed() {
        monitor.lock();
        try {
            boolean wasOpen = !isClosed;
            isClosed = true;
            consumers.forEach(EponaConsumer::markClosed);
            monitor.awaitArrival(() -> consumers.stream().noneMatch(EponaConsumer::isReceiving));
            consumers.clear();
            return wasOpen;
        } finally {
            monitor.unlock();
        }
    }
}
