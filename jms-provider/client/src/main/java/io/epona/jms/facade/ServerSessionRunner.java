package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.session.SessionLock;
import io.epona.jms.shard.ShardConsumer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageListener;
import java.util.ArrayDeque;

/**
 * The messages that connection consumers have loaded into a session, and the session's own listener, which {@link #run}
 * invokes on an application server's thread. Guarded by the session's monitor.
 */
final class ServerSessionRunner {
    private static final AsyncLogger LOG = AsyncLogger.of(ServerSessionRunner.class);

    private final JmsSessionState session;
    private final SessionLock lock;

    private final ArrayDeque<ShardConsumer> loads = new ArrayDeque<>();
    private MessageListener listener;

    ServerSessionRunner(JmsSessionState session) {
        this.session = session;
        this.lock = session.protocolSession().lock();
    }

    MessageListener listener() {
        lock.lock();
        try {
            return listener;
        } finally {
            lock.unlock();
        }
    }

    /** @throws jakarta.jms.IllegalStateException if a consumer of the session has a listener */
    void setListener(MessageListener newListener) throws JMSException {
        lock.lock();
        try {
            if (newListener != null && session.dispatcher().isListening()) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE,
                        "a consumer of the session has a message listener: method=Session.setMessageListener");
            }
            listener = newListener;
        } finally {
            lock.unlock();
        }
    }

    /** @throws jakarta.jms.IllegalStateException if the session has a listener of its own. Lock held. */
    void checkNoSessionListener(String method) throws JMSException {
        assert lock.isHeld();
        if (listener != null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "session has a message listener of its own: method=" + method);
        }
    }

    /** Adds loaded messages. Lock held. */
    void add(ShardConsumer loaded) {
        assert lock.isHeld();
        loads.add(loaded);
    }

    /**
     * Invokes the listener for each message in turn, and settles it according to the session's mode. Blocks while the
     * connection is stopped or lost; returns when no message is left or the session is closed. If the thread is
     * interrupted, the remaining messages are redelivered in the automatic acknowledgement modes.
     *
     * @throws jakarta.jms.IllegalStateException if there is no listener; the messages are requeued
     */
    void run() throws JMSException {
        lock.lock();
        try {
            while (awaitNext()) {
                if (listener == null) {
                    throw requeueAll();
                }
                deliverNext();
            }
        } catch (InterruptedException e) {
            // The server may never run this session again.
            session.onListenerFailed();
            Thread.currentThread().interrupt();
            throw JmsExceptionFactory.of(ErrorCode.INTERRUPTED, "interrupted while running the session", e);
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            session.protocolSession().flushAcknowledgements();
            lock.unlock();
        }
    }

    private JMSException requeueAll() throws JMSException {
        loads.clear();
        session.returnDeliveries();
        return JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "session has no message listener: method=Session.run");
    }

    /** Whether a message is left, even if it cannot be delivered yet. */
    private boolean awaitNext() {
        while (!loads.isEmpty()
                && !loads.peek().session().receiving().hasLoaded(loads.peek().consumer())) {
            loads.poll();
        }
        return !loads.isEmpty() && !session.dispatcher().isEnding();
    }

    private void deliverNext() throws JMSException, InterruptedException {
        session.xa().checkBranchNotEnded();
        ShardConsumer load = loads.peek();
        InboundDelivery delivery =
                session.dispatcher().isPaused() || !session.xa().mayDeliver()
                        ? null
                        : load.session().receiving().nextLoaded(load.consumer());
        if (delivery == null) {
            lock.awaitArrival();
            return;
        }
        EponaMessage message = decode(load, delivery);
        if (message != null) {
            call(load, delivery, message);
        }
    }

    /** Returns null if the message has expired or cannot be decoded. */
    private EponaMessage decode(ShardConsumer load, InboundDelivery delivery) {
        try {
            if (!session.isExpired(delivery)) {
                return session.decode(load, delivery);
            }
            load.expire(delivery);
        } catch (JMSException e) {
            LOG.warn("message could not be delivered to a session's listener", e);
        }
        return null;
    }

    private void call(ShardConsumer load, InboundDelivery delivery, EponaMessage message) {
        MessageListener called = listener;
        session.dispatcher().enterServerThread();
        boolean isConsumed = false;
        lock.unlock();
        try {
            session.receivedIds().add(message);
            called.onMessage(message);
            isConsumed = true;
        } catch (Throwable e) {
            // A failing listener must not stop the delivery of other messages.
            LOG.warn("listener failed: message={}", message, e);
        } finally {
            try {
                if (!isConsumed) {
                    session.onListenerFailed();
                }
            } finally {
                lock.lock();
                session.dispatcher().leaveServerThread();
            }
            session.xa().onListenerReturned();
        }
        if (session.isAutomaticWithLock()) {
            session.receivedIds().clear();
        }
        if (isConsumed) {
            session.settle(load, delivery);
        }
    }
}
