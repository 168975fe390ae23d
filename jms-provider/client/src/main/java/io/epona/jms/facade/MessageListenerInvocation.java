package io.epona.jms.facade;

import io.epona.jms.listener.ConsumerWithListener;
import io.epona.jms.listener.ListenerInvocation;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.jms.receive.DeliveryRun;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.shard.ShardConsumer;
import io.epona.jms.shard.ShardedConsumer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.loop.FailureScope;
import jakarta.jms.JMSException;
import jakarta.jms.MessageListener;

/**
 * Calls a consumer's listener for one delivery and the {@link DeliveryRun} behind it, with no lock between the calls.
 *
 * <p>The next thread to take the session lock, for whatever reason, first ends the run and records its progress. Every
 * holder of the lock thus sees the state that locking for each message would have left, and its changes apply to the
 * very next message: a stop, a close, a rollback, a lost link, a higher priority, or another consumer's turn.
 */
final class MessageListenerInvocation implements ListenerInvocation {
    private static final AsyncLogger LOG = AsyncLogger.of(MessageListenerInvocation.class);

    private final JmsSessionState session;
    private final ConsumerWithListener owner;
    private final ShardedConsumer consumer;
    private final ShardConsumer source;
    private final MessageListener listener;
    private final JmsMessageDecoder decoder;
    private final InboundDelivery first;
    private final DeliveryRun rest;
    private final boolean isAutomatic;

    /** The last delivery that was taken from the prefetch buffer; earlier ones are settled. Guarded by the lock. */
    private InboundDelivery taken;

    /** Whether the last call has returned normally. Confined to the listener's thread. */
    private boolean isConsumed;

    /**
     * Begins the run; the caller must then release the lock, without another change to the consumer. Lock held.
     *
     * @param first the delivery that was just taken from the consumer
     */
    static MessageListenerInvocation begin(
            JmsSessionState session,
            ConsumerWithListener owner,
            ShardedConsumer consumer,
            MessageListener listener,
            InboundDelivery first) {
        MessageListenerInvocation invocation = new MessageListenerInvocation(session, owner, consumer, listener, first);
        session.protocolSession().lock().onNextAcquisition(invocation::endRun);
        return invocation;
    }

    private MessageListenerInvocation(
            JmsSessionState session,
            ConsumerWithListener owner,
            ShardedConsumer consumer,
            MessageListener listener,
            InboundDelivery first) {
        this.session = session;
        this.owner = owner;
        this.consumer = consumer;
        this.source = consumer.source();
        this.listener = listener;
        this.decoder = session.listenerDecoder();
        this.isAutomatic = session.isAutomaticWithLock();
        this.first = first;
        this.taken = first;
        this.rest =
                consumer.beginRun(session.dispatcher().hasReady() ? 0 : session.deferrableSettlements(source, first));
    }

    @Override
    public void run() {
        FailureScope scope = session.protocolSession().lock().scope();
        InboundDelivery delivery = first;
        while (call(delivery) && !scope.hasFailed()) {
            delivery = rest.peek();
            if (delivery == null || session.isExpired(delivery) || !rest.claim()) {
                return;
            }
            // The next call must not see an interrupt that the application has left.
            Thread.interrupted();
        }
    }

    /** Returns false if the message is malformed or the listener throws. */
    private boolean call(InboundDelivery delivery) {
        isConsumed = false;
        // An error in decoding is not the listener's: the next commit would acknowledge a message that it never saw.
        EponaMessage message = decode(delivery);
        try {
            if (message != null) {
                session.receivedIds().add(message);
                listener.onMessage(message);
                isConsumed = true;
            }
        } catch (Throwable e) {
            // A failing listener must not stop delivery to the others. In Kotlin or Groovy, it can throw a checked
            // exception.
            session.onListenerFailed();
            LOG.warn("listener failed: message={}", message, e);
        }
        if (isAutomatic) {
            session.receivedIds().clear();
        }
        return isConsumed;
    }

    /** Returns null if the message is malformed. */
    private EponaMessage decode(InboundDelivery delivery) {
        try {
            return session.decode(decoder, source, delivery, delivery.takeMessage());
        } catch (JMSException e) {
            LOG.warn("message could not be delivered to a listener: destination={}", consumer.destination(), e);
            return null;
        }
    }

    /** A claim proves that the listener has returned normally for the delivery before it. Lock held. */
    private void endRun() {
        for (int claimed = rest.end(); claimed > 0; claimed--) {
            session.settle(source, taken);
            taken = consumer.takeClaimed();
        }
    }

    @Override
    public void finish() {
        session.xa().onListenerReturned();
        session.starvation().onMessage();
        if (isConsumed) {
            session.settle(source, taken);
        }
    }

    @Override
    public boolean isFor(ConsumerWithListener other) {
        return owner == other;
    }
}
