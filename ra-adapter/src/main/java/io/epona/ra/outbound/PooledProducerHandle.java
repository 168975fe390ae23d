package io.epona.ra.outbound;

import jakarta.jms.CompletionListener;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueSender;
import jakarta.jms.Topic;
import jakarta.jms.TopicPublisher;

/** A producer of the classic API on a pooled connection. Single-threaded, like a session. */
final class PooledProducerHandle implements QueueSender, TopicPublisher {
    private final RebindingPooledProducer producer;
    /** Null if each send names one. */
    private final Destination destination;

    private volatile boolean isClosed;

    PooledProducerHandle(RebindingPooledProducer producer, Destination destination) {
        this.producer = producer;
        this.destination = destination;
    }

    private JMSProducer producer() throws JMSException {
        if (isClosed) {
            throw new jakarta.jms.IllegalStateException("producer is closed");
        }
        return producer.settings();
    }

    private JMSProducer enlisted() throws JMSException {
        producer();
        return producer.enlisted();
    }

    private void checkDestinationArgument(boolean isGiven) {
        if (isGiven == (destination != null)) {
            throw new UnsupportedOperationException(
                    isGiven ? "producer has a destination of its own" : "producer has no destination");
        }
    }

    @Override
    public void send(Message message) throws JMSException {
        checkDestinationArgument(false);
        JmsExceptionTranslator.run(() -> enlisted().send(destination, message));
    }

    @Override
    public void send(Destination to, Message message) throws JMSException {
        checkDestinationArgument(true);
        JmsExceptionTranslator.run(() -> enlisted().send(to, message));
    }

    @Override
    public void send(Message message, int deliveryMode, int priority, long timeToLiveMs) throws JMSException {
        checkDestinationArgument(false);
        sendOnce(destination, message, deliveryMode, priority, timeToLiveMs);
    }

    @Override
    public void send(Destination to, Message message, int deliveryMode, int priority, long timeToLiveMs)
            throws JMSException {
        checkDestinationArgument(true);
        sendOnce(to, message, deliveryMode, priority, timeToLiveMs);
    }

    /** Sends with settings that apply to this message only. */
    private void sendOnce(Destination to, Message message, int deliveryMode, int priority, long timeToLiveMs)
            throws JMSException {
        JmsExceptionTranslator.run(() -> {
            JMSProducer used = enlisted();
            int formerMode = used.getDeliveryMode();
            int formerPriority = used.getPriority();
            long formerTimeToLiveMs = used.getTimeToLive();
            try {
                used.setDeliveryMode(deliveryMode).setPriority(priority).setTimeToLive(timeToLiveMs);
                used.send(to, message);
            } finally {
                used.setDeliveryMode(formerMode).setPriority(formerPriority).setTimeToLive(formerTimeToLiveMs);
            }
        });
    }

    @Override
    public void send(Message message, CompletionListener listener) throws JMSException {
        throw JmsExceptionTranslator.forbidden("MessageProducer.send with a CompletionListener");
    }

    @Override
    public void send(Message message, int mode, int priority, long timeToLiveMs, CompletionListener listener)
            throws JMSException {
        send(message, listener);
    }

    @Override
    public void send(Destination to, Message message, CompletionListener listener) throws JMSException {
        send(message, listener);
    }

    @Override
    public void send(
            Destination to, Message message, int mode, int priority, long timeToLiveMs, CompletionListener listener)
            throws JMSException {
        send(message, listener);
    }

    @Override
    public void send(Queue to, Message message) throws JMSException {
        send((Destination) to, message);
    }

    @Override
    public void send(Queue to, Message message, int deliveryMode, int priority, long timeToLiveMs) throws JMSException {
        send((Destination) to, message, deliveryMode, priority, timeToLiveMs);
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
    public void publish(Topic to, Message message) throws JMSException {
        send((Destination) to, message);
    }

    @Override
    public void publish(Topic to, Message message, int deliveryMode, int priority, long timeToLiveMs)
            throws JMSException {
        send((Destination) to, message, deliveryMode, priority, timeToLiveMs);
    }

    @Override
    public Destination getDestination() throws JMSException {
        producer();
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
    public void setDisableMessageID(boolean isDisabled) throws JMSException {
        JmsExceptionTranslator.run(() -> producer().setDisableMessageID(isDisabled));
    }

    @Override
    public boolean getDisableMessageID() throws JMSException {
        return producer().getDisableMessageID();
    }

    @Override
    public void setDisableMessageTimestamp(boolean isDisabled) throws JMSException {
        JmsExceptionTranslator.run(() -> producer().setDisableMessageTimestamp(isDisabled));
    }

    @Override
    public boolean getDisableMessageTimestamp() throws JMSException {
        return producer().getDisableMessageTimestamp();
    }

    @Override
    public void setDeliveryMode(int deliveryMode) throws JMSException {
        JmsExceptionTranslator.run(() -> producer().setDeliveryMode(deliveryMode));
    }

    @Override
    public int getDeliveryMode() throws JMSException {
        return producer().getDeliveryMode();
    }

    @Override
    public void setPriority(int priority) throws JMSException {
        JmsExceptionTranslator.run(() -> producer().setPriority(priority));
    }

    @Override
    public int getPriority() throws JMSException {
        return producer().getPriority();
    }

    @Override
    public void setTimeToLive(long timeToLiveMs) throws JMSException {
        JmsExceptionTranslator.run(() -> producer().setTimeToLive(timeToLiveMs));
    }

    @Override
    public long getTimeToLive() throws JMSException {
        return producer().getTimeToLive();
    }

    @Override
    public void setDeliveryDelay(long deliveryDelayMs) throws JMSException {
        JmsExceptionTranslator.run(() -> producer().setDeliveryDelay(deliveryDelayMs));
    }

    @Override
    public long getDeliveryDelay() throws JMSException {
        return producer().getDeliveryDelay();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
