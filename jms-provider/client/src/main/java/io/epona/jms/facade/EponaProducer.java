package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.CompletionListener;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueSender;
import jakarta.jms.Topic;
import jakarta.jms.TopicPublisher;

/** A JMS producer for queues and topics. Like its session, it is for one thread at a time. */
final class EponaProducer implements QueueSender, TopicPublisher {
    private final JmsSessionState session;
    /** Null if each send names its destination. */
    private final EponaDestination destination;

    private volatile boolean isClosed;
    private SendOptions options = SendOptions.DEFAULT;

    EponaProducer(JmsSessionState session, EponaDestination destination) {
        this.session = session;
        this.destination = destination;
    }

    private void checkOpen() throws JMSException {
        session.checkOpen();
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "producer is closed: destination=" + destination);
        }
    }

    @Override
    public void setDisableMessageID(boolean isDisabled) throws JMSException {
        checkOpen();
        options = options.withMessageIdDisabled(isDisabled);
    }

    @Override
    public boolean getDisableMessageID() throws JMSException {
        checkOpen();
        return options.isMessageIdDisabled();
    }

    @Override
    public void setDisableMessageTimestamp(boolean isDisabled) throws JMSException {
        checkOpen();
        options = options.withTimestampDisabled(isDisabled);
    }

    @Override
    public boolean getDisableMessageTimestamp() throws JMSException {
        checkOpen();
        return options.isTimestampDisabled();
    }

    @Override
    public void setDeliveryMode(int deliveryMode) throws JMSException {
        checkOpen();
        options = options.withDeliveryMode(deliveryMode);
    }

    @Override
    public int getDeliveryMode() throws JMSException {
        checkOpen();
        return options.deliveryMode();
    }

    @Override
    public void setPriority(int priority) throws JMSException {
        checkOpen();
        options = options.withPriority(priority);
    }

    @Override
    public int getPriority() throws JMSException {
        checkOpen();
        return options.priority();
    }

    @Override
    public void setTimeToLive(long timeToLiveMs) throws JMSException {
        checkOpen();
        options = options.withTimeToLive(timeToLiveMs);
    }

    @Override
    public long getTimeToLive() throws JMSException {
        checkOpen();
        return options.timeToLiveMs();
    }

    @Override
    public void setDeliveryDelay(long deliveryDelayMs) throws JMSException {
        checkOpen();
        options = options.withDeliveryDelay(deliveryDelayMs);
    }

    @Override
    public long getDeliveryDelay() throws JMSException {
        checkOpen();
        return options.deliveryDelayMs();
    }

    @Override
    public Destination getDestination() throws JMSException {
        checkOpen();
        return destination;
    }

    @Override
    public Queue getQueue() throws JMSException {
        return (Queue) getDestination();
    }

    @Override
    public Topic getTopic() throws JMSException {
        return (Topic) getDestination();
    }

    @Override
    public void send(Message message) throws JMSException {
        sendTo(own(), message, options, null);
    }

    @Override
    public void send(Message message, int deliveryMode, int priority, long timeToLiveMs) throws JMSException {
        sendTo(own(), message, options.with(deliveryMode, priority, timeToLiveMs), null);
    }

    @Override
    public void send(Destination to, Message message) throws JMSException {
        sendTo(given(to), message, options, null);
    }

    @Override
    public void send(Destination to, Message message, int deliveryMode, int priority, long timeToLiveMs)
            throws JMSException {
        sendTo(given(to), message, options.with(deliveryMode, priority, timeToLiveMs), null);
    }

    @Override
    public void send(Message message, CompletionListener listener) throws JMSException {
        sendTo(own(), message, options, required(listener));
    }

    @Override
    public void send(Message message, int deliveryMode, int priority, long timeToLiveMs, CompletionListener listener)
            throws JMSException {
        sendTo(own(), message, options.with(deliveryMode, priority, timeToLiveMs), required(listener));
    }

    @Override
    public void send(Destination to, Message message, CompletionListener listener) throws JMSException {
        sendTo(given(to), message, options, required(listener));
    }

    @Override
    public void send(
            Destination to,
            Message message,
            int deliveryMode,
            int priority,
            long timeToLiveMs,
            CompletionListener listener)
            throws JMSException {
        sendTo(given(to), message, options.with(deliveryMode, priority, timeToLiveMs), required(listener));
    }

    @Override
    public void send(Queue queue, Message message) throws JMSException {
        send((Destination) queue, message);
    }

    @Override
    public void send(Queue queue, Message message, int deliveryMode, int priority, long timeToLiveMs)
            throws JMSException {
        send((Destination) queue, message, deliveryMode, priority, timeToLiveMs);
    }

    @Override
    public void publish(Message message) throws JMSException {
        send(message);
    }

    @Override
    public void publish(Message message, int deliveryMode, int priority, long timeToLiveMs) throws JMSException {
        send(message, deliveryMode, priority, timeToLiveMs);
    }

    @Override
    public void publish(Topic topic, Message message) throws JMSException {
        send((Destination) topic, message);
    }

    @Override
    public void publish(Topic topic, Message message, int deliveryMode, int priority, long timeToLiveMs)
            throws JMSException {
        send((Destination) topic, message, deliveryMode, priority, timeToLiveMs);
    }

    /**
     * Sends for a producer of the simplified API, which has its own options. It is public and has these leading
     * parameters because tracing agents find send methods by that signature.
     *
     * @param listener null for a synchronous send
     */
    public void send(Destination to, Message message, SendOptions how, CompletionListener listener)
            throws JMSException {
        sendTo(given(to), message, how, listener);
    }

    private void sendTo(EponaDestination to, Message message, SendOptions how, CompletionListener listener)
            throws JMSException {
        session.sender().send(this, to, message, how, listener);
    }

    private EponaDestination own() throws JMSException {
        checkOpen();
        if (destination == null) {
            throw new UnsupportedOperationException("producer has no destination: name one in the call");
        }
        return destination;
    }

    private EponaDestination given(Destination to) throws JMSException {
        checkOpen();
        if (destination != null) {
            throw new UnsupportedOperationException("producer already has a destination: " + destination);
        }
        EponaDestination own = DestinationValidator.require(to);
        session.foreignSyntax().check(own);
        return own;
    }

    private static CompletionListener required(CompletionListener listener) {
        if (listener == null) {
            throw new IllegalArgumentException("completion listener is null");
        }
        return listener;
    }

    /**
     * Blocks until the session's completion listeners have been called; a second call waits too. Another producer's
     * completion listener does not wait, because pending sends complete only after it has returned.
     *
     * @throws jakarta.jms.IllegalStateException if called from a completion listener of this producer
     */
    @Override
    public void close() throws JMSException {
        if (!isClosed && session.completions().isListenerOf(this)) {
            session.completions().checkNotInListener("MessageProducer.close");
        }
        isClosed = true;
        if (!session.completions().isListenerThread()) {
            session.completions().end(session.protocolSession().closeDeadline());
        }
    }
}
