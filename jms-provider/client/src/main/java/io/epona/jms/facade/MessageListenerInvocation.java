package io.epona.jms.facade;

import io.epona.jms.listener.ConsumerWithListener;
import io.epona.jms.listener.ListenerInvocation;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.shard.ShardConsumer;
import jakarta.jms.MessageListener;

/** One invocation of a consumer's message listener. */
final class MessageListenerInvocation implements ListenerInvocation {
    private final JmsSessionState session;
    private final EponaConsumer consumer;
    private final ShardConsumer source;
    private final MessageListener listener;
    private final InboundDelivery delivery;
    private final EponaMessage message;
    private boolean isConsumed;

    MessageListenerInvocation(
            JmsSessionState session,
            EponaConsumer consumer,
            ShardConsumer source,
            MessageListener listener,
            InboundDelivery delivery,
            EponaMessage message) {
        this.session = session;
        this.consumer = consumer;
        this.source = source;
        this.listener = listener;
        this.delivery = delivery;
        this.message = message;
    }

    @Override
    public void run() {
        try {
            listener.onMessage(message);
            isConsumed = true;
        } finally {
            if (!isConsumed) {
                session.onListenerFailed();
            }
        }
    }

    @Override
    public void finish() {
        session.xa().onListenerReturned();
        if (isConsumed) {
            session.settle(source, delivery);
        }
    }

    @Override
    public boolean isFor(ConsumerWithListener other) {
        return consumer == other;
    }

    @Override
    public String toString() {
        return message.toString();
    }
}
