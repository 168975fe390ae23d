package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.listener.ConsumerWithListener;
import io.epona.jms.listener.ListenerInvocation;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.MessageArrivalListener;
import io.epona.jms.session.SessionLock;
import io.epona.jms.shard.ShardConsumer;
import io.epona.jms.shard.ShardedConsumer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.QueueReceiver;
import jakarta.jms.Topic;
import jakarta.jms.TopicSubscriber;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A JMS consumer of a queue or topic. Guarded by the session's monitor. */
final class EponaConsumer implements QueueReceiver, TopicSubscriber, ConsumerWithListener, MessageArrivalListener {
    private static final AsyncLogger LOG = AsyncLogger.of(EponaConsumer.class);
    private static final long FOR_EVER_NS = Long.MAX_VALUE;

    private final JmsSessionState session;
    private final EponaDestination destination;
    private final ConsumerDestinationSpec spec;
    private final SessionLock lock;

    private final ShardedConsumer consumer;
    private volatile MessageListener listener;
    private boolean isListening;
    private boolean isQueued;
    /**
     * Whether it has stopped receiving. A listener that is still running can use all other methods until {@link
     * #isClosed}.
     */
    private boolean isClosing;

    private volatile boolean isClosed;
    /** The thread that is blocked in a receive; null if there is none. */
    private Thread receiver;
    /** Whether that receive was already blocked the last time a close checked. */
    private boolean isReceiverLate;
    /** Whether that receive must return null. */
    private boolean isReceiveOver;

    private final BooleanSupplier isCancelled = () -> this.isClosing || this.isReceiveOver;
    /** The message that {@link #peekNext} has decoded but not consumed; usually null. */
    private Received peeked;

    private record Received(EponaMessage message, ShardConsumer source, InboundDelivery delivery) {}

    EponaConsumer(
            JmsSessionState session,
            EponaDestination destination,
            ConsumerDestinationSpec spec,
            ShardedConsumer consumer) {
        this.session = session;
        this.destination = destination;
        this.spec = spec;
        this.lock = session.protocolSession().lock();

        this.consumer = consumer;
    }

    @Override
    public Queue getQueue() throws JMSException {
        checkOpen();
        return (Queue) destination;
    }

    @Override
    public Topic getTopic() throws JMSException {
        checkOpen();
        return (Topic) destination;
    }

    @Override
    public boolean getNoLocal() throws JMSException {
        checkOpen();
        return spec.options().isNoLocal();
    }

    @Override
    public String getMessageSelector() throws JMSException {
        checkOpen();
        return SelectorValidator.nullIfEmpty(spec.selector());
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        checkOpen();
        return listener;
    }

    @Override
    public void setMessageListener(MessageListener newListener) throws JMSException {
        lock.lock();
        try {
            checkOpen();
            session.loaded().checkNoSessionListener("MessageConsumer.setMessageListener");
            listener = newListener;
            peeked = null;
            if (newListener == null) {
                consumer.onArrival(null);
                session.dispatcher().remove(this);
            } else if (!isClosing) {
                session.groupKeepers().release(spec);
                consumer.onArrival(this);
                session.dispatcher().add(this);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Message receive() throws JMSException {
        return receiveWithin(FOR_EVER_NS);
    }

    /**
     * Waits for the next message.
     *
     * @param timeoutMs milliseconds; 0 waits until a message arrives or the consumer closes, a negative value does not
     *     wait
     * @return the message, or null if the time passed or the consumer was closed meanwhile
     * @throws jakarta.jms.IllegalStateException if the consumer is closed or has a message listener; or if another
     *     consumer of the session has one, the connection is started, and the caller is not that listener
     */
    @Override
    public Message receive(long timeoutMs) throws JMSException {
        return receiveWithin(timeoutNs(timeoutMs));
    }

    @Override
    public Message receiveNoWait() throws JMSException {
        return receiveWithin(0);
    }

    /** As {@link #receiveBody}, without waiting. */
    <T> T receiveBodyNoWait(Class<T> type) throws JMSException {
        return receiveBodyWithin(0, type);
    }

    /**
     * Receives the body of the next message; waits like {@link #receive(long)}.
     *
     * @return null if no message arrived
     * @throws jakarta.jms.MessageFormatException if the message has no body of this type; with automatic
     *     acknowledgement it then stays the next message, otherwise it counts as received
     */
    <T> T receiveBody(Class<T> type, long timeoutMs) throws JMSException {
        return receiveBodyWithin(timeoutNs(timeoutMs), type);
    }

    private static long timeoutNs(long timeoutMs) {
        return timeoutMs == 0 ? FOR_EVER_NS : TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    private EponaMessage receiveWithin(long timeoutNs) throws JMSException {
        lock.lock();
        try {
            Received next = awaitNext(timeoutNs, false);
            if (next == null) {
                return null;
            }
            session.settle(next.source(), next.delivery());
            return next.message();
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private <T> T receiveBodyWithin(long timeoutNs, Class<T> type) throws JMSException {
        if (type == null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_MESSAGE, "type of the body is null: destination=" + destination);
        } else if (!session.isAutomatic()) {
            EponaMessage message = receiveWithin(timeoutNs);
            return message == null ? null : body(message, type);
        }
        long startNs = lock.nowNs();
        long remainingNs = timeoutNs;
        for (Received next = peekWithin(remainingNs); next != null; next = peekWithin(remainingNs)) {
            // Deserialization may load classes, which can be slow, so the session is not locked.
            next.source().setClaimed(true);
            try {
                T body = body(next.message(), type);
                if (takePeeked(next)) {
                    return body;
                }
            } finally {
                next.source().setClaimed(false);
            }
            // The message was requeued meanwhile, or the connection was stopped.
            remainingNs = timeoutNs - (lock.nowNs() - startNs);
            if (isClosing) {
                return null;
            }
        }
        return null;
    }

    private static <T> T body(EponaMessage message, Class<T> type) throws JMSException {
        T body = message.getBody(type);
        if (body == null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_MESSAGE, "message has no body: messageId=" + message.getJMSMessageID());
        }
        return body;
    }

    private Received peekWithin(long timeoutNs) throws JMSException {
        lock.lock();
        try {
            return awaitNext(timeoutNs, true);
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Consumes the peeked message if it is still the next one. */
    private boolean takePeeked(Received next) throws JMSException {
        lock.lock();
        try {
            boolean isNext = session.xa().mayDeliver() && consumer.peek() == next.delivery();
            if (isNext) {
                peeked = null;
                InboundDelivery delivery = consumer.takePeeked();
                keepGroupOf(delivery);
                session.onReceived(next.message());
                session.settle(next.source(), delivery);
            }
            return isNext;
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for the next message; null on a timeout or if the consumer was closed. Lock held.
     *
     * @param isPeeking whether to leave the message unconsumed
     */
    private Received awaitNext(long timeoutNs, boolean isPeeking) throws JMSException {
        assert lock.isHeld();
        checkReceiver();
        session.groupKeepers().release(spec);
        try {
            long remainingNs = timeoutNs;
            boolean hasPolled = false;
            consumer.awaitFirstTurn(isCancelled);
            while (!isClosing && !isReceiveOver) {
                Received next = isPeeking ? peekNext(!hasPolled) : takeNext(!hasPolled);
                if (next != null) {
                    return next;
                } else if (remainingNs > 0) {
                    receiver = Thread.currentThread();
                    consumer.onWaiting();
                    remainingNs = lock.awaitArrival(remainingNs);
                } else if (hasPolled) {
                    session.starvation().onNoMessage();
                    return null;
                } else {
                    // The broker may have messages that have not arrived yet.
                    poll(timeoutNs > 0);
                    hasPolled = true;
                }
            }
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsExceptionFactory.of(
                    ErrorCode.INTERRUPTED, "interrupted while receiving: destination=" + destination, e);
        } finally {
            endWait();
        }
    }

    private void poll(boolean hasTimedOut) throws JMSException, InterruptedException {
        if (hasTimedOut) {
            consumer.pollBriefly(lock.nowNs(), isCancelled);
        } else {
            consumer.poll();
        }
    }

    private void endWait() {
        receiver = null;
        isReceiverLate = false;
        if (isClosing || isReceiveOver) {
            isReceiveOver = false;
            // A close may be waiting for this receive to return.
            lock.signalArrival();
        }
    }

    /** Whether a thread is blocked in a receive. Lock held. */
    boolean isReceiving() {
        assert lock.isHeld();
        return receiver != null;
    }

    /**
     * Makes a blocked receive return null; the caller signals afterwards. Lock held.
     *
     * @param thread the receiving thread, null for any
     * @param isAtOnce whether to end it even if it was not yet blocked at the previous call
     */
    void endReceive(Thread thread, boolean isAtOnce) {
        assert lock.isHeld();
        if (receiver != null && (thread == null || thread == receiver)) {
            isReceiveOver = isAtOnce || isReceiverLate;
            isReceiverLate = true;
        }
    }

    private void checkReceiver() throws JMSException {
        checkOpen();
        session.loaded().checkNoSessionListener("MessageConsumer.receive");
        if (listener != null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "consumer has a message listener: destination=" + destination);
        }
        if (session.protocolSession().isStarted()) {
            session.checkNotReservedForListeners("MessageConsumer.receive");
        }
    }

    /** Peeks at the next unexpired message; null if there is none. */
    private Received peekNext(boolean mayFetch) throws JMSException {
        session.xa().checkBranchNotEnded();
        InboundDelivery delivery = consumer.peek();
        while (delivery != null) {
            if (!session.isExpired(delivery)) {
                if (peeked == null || peeked.delivery() != delivery) {
                    peeked = new Received(session.peek(consumer.source(), delivery), consumer.source(), delivery);
                }
                return peeked;
            }
            consumer.source().expire(consumer.takePeeked());
            delivery = consumer.peek();
        }
        // Nothing is prefetched: continue like an ordinary receive.
        return takeNext(mayFetch);
    }

    /** Takes and decodes the next message; null if there is none. */
    private Received takeNext(boolean mayFetch) throws JMSException {
        InboundDelivery delivery = takeUnexpired(mayFetch);
        if (delivery == null) {
            return null;
        }
        keepGroupOf(delivery);
        return new Received(decode(delivery), consumer.source(), delivery);
    }

    /** An automatic acknowledgement precedes the application's work, so it must not free the group. */
    private void keepGroupOf(InboundDelivery delivery) {
        if (delivery.isInGroup() && session.isAutomatic()) {
            consumer.keepGroupOf(delivery);
            session.groupKeepers().add(spec, consumer);
        }
    }

    /** Called once it is closed. Lock held. */
    void forgetKeptGroup() {
        session.groupKeepers().remove(spec, consumer);
    }

    /** Takes the next delivery that has not expired; null if there is none. */
    private InboundDelivery takeUnexpired(boolean mayFetch) throws JMSException {
        session.xa().checkBranchNotEnded();
        InboundDelivery delivery = session.xa().mayDeliver() ? consumer.next(mayFetch) : null;
        while (delivery != null && session.isExpired(delivery)) {
            consumer.source().expire(delivery);
            delivery = consumer.next(mayFetch);
        }
        return delivery;
    }

    private EponaMessage decode(InboundDelivery delivery) throws JMSException {
        Received known = peeked;
        peeked = null;
        EponaMessage message = known != null && known.delivery() == delivery
                ? known.message()
                : session.decode(consumer.source(), delivery);
        session.onReceived(message);
        return message;
    }

    @Override
    public void onArrival() {
        session.dispatcher().enqueue(this);
    }

    @Override
    public void onSessionIdle() {
        consumer.onWaiting();
    }

    @Override
    public long listenerCalls() {
        return session.dispatcher().invocationCount();
    }

    @Override
    public boolean isListening() {
        return isListening;
    }

    @Override
    public void setListening(boolean isNowListening) {
        isListening = isNowListening;
    }

    @Override
    public boolean isQueued() {
        return isQueued;
    }

    @Override
    public void setQueued(boolean isNowInLine) {
        isQueued = isNowInLine;
    }

    @Override
    public ListenerInvocation nextForListener() {
        if (session.xa().isBranchEndedElsewhere()) {
            // The consumer is woken again when work is allowed.
            return null;
        }
        try {
            InboundDelivery first = takeUnexpired(true);
            if (first == null && consumer.isAskedForDemand()) {
                session.dispatcher().notifyWhenIdle(this);
            }
            return first == null ? null : MessageListenerInvocation.begin(session, this, consumer, listener, first);
        } catch (JMSException e) {
            LOG.warn("message could not be delivered to a listener: destination={}", destination, e);
            if (consumer.hasFailed()) {
                session.dispatcher().remove(this);
            } else {
                // The next message may succeed.
                session.dispatcher().enqueue(this);
            }
            return null;
        }
    }

    private void checkOpen() throws JMSException {
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "consumer is closed: destination=" + destination);
        }
    }

    /** Lock held. */
    void markClosed() {
        assert lock.isHeld();
        stopReceiving();
        isClosed = true;
    }

    /** Stops receiving; a blocked receive returns null. */
    private void stopReceiving() {
        isClosing = true;
        session.dispatcher().remove(this);
        lock.signalArrival();
    }

    /**
     * Blocks until a running listener has returned, unless it is the caller, and the broker has closed the consumer. A
     * second call waits too.
     */
    @Override
    public void close() {
        locked(this::stopReceiving);
        session.closer().endListener(this);
        locked(() -> {
            lock.awaitArrival(() -> !isReceiving());
            markClosed();
        });
        session.remove(this);
        session.protocolSession().consumers().close(consumer);
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
