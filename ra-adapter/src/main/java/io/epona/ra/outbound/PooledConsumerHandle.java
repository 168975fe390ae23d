package io.epona.ra.outbound;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.QueueReceiver;
import jakarta.jms.Topic;
import jakarta.jms.TopicSubscriber;

/** A consumer of the classic API, on the connection that its session has pinned. Single-threaded, like a session. */
final class PooledConsumerHandle implements QueueReceiver, TopicSubscriber {
    private final RebindingPooledConsumer consumer;
    private final Destination destination;
    private final boolean isNoLocal;

    PooledConsumerHandle(RebindingPooledConsumer consumer, Destination destination, boolean isNoLocal) {

        this.consumer = consumer;
        this.destination = destination;
        this.isNoLocal = isNoLocal;
    }

    @Override
    public Message receive() throws JMSException {
        return JmsExceptionTranslator.get(() -> consumer.enlisted().receive());
    }

    @Override
    public Message receive(long timeoutMs) throws JMSException {
        return JmsExceptionTranslator.get(() -> consumer.enlisted().receive(timeoutMs));
    }

    @Override
    public Message receiveNoWait() throws JMSException {
        return JmsExceptionTranslator.get(() -> consumer.enlisted().receiveNoWait());
    }

    @Override
    public String getMessageSelector() throws JMSException {
        return JmsExceptionTranslator.get(() -> consumer.settings().getMessageSelector());
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        throw JmsExceptionTranslator.forbidden("MessageConsumer.getMessageListener");
    }

    @Override
    public void setMessageListener(MessageListener listener) throws JMSException {
        throw JmsExceptionTranslator.forbidden("MessageConsumer.setMessageListener");
    }

    @Override
    public Queue getQueue() throws JMSException {
        consumer.settings();
        return (Queue) destination;
    }

    @Override
    public Topic getTopic() throws JMSException {
        consumer.settings();
        return (Topic) destination;
    }

    @Override
    public boolean getNoLocal() throws JMSException {
        consumer.settings();
        return isNoLocal;
    }

    @Override
    public void close() throws JMSException {
        consumer.close();
    }
}
