package io.epona.ra.outbound;

import jakarta.jms.Destination;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.QueueReceiver;
import jakarta.jms.Topic;
import jakarta.jms.TopicSubscriber;

/** A consumer of the classic API, on the connection that its session has pinned. Single-threaded, like a session. */
final class PooledConsumerHandle implements QueueReceiver, TopicSubscriber {
    private final PooledSessionHandle session;
    private final JMSConsumer consumer;
    private final Destination destination;
    private final boolean isNoLocal;
    private volatile boolean isClosed;

    PooledConsumerHandle(
            PooledSessionHandle session, JMSConsumer consumer, Destination destination, boolean isNoLocal) {
        this.session = session;
        this.consumer = consumer;
        this.destination = destination;
        this.isNoLocal = isNoLocal;
    }

    private JMSConsumer consumer() throws JMSException {
        if (isClosed) {
            throw new IllegalStateException("consumer is closed");
        }
        return consumer;
    }

    private JMSConsumer enlisted() throws JMSException {
        consumer();
        session.context();
        return consumer;
    }

    @Override
    public Message receive() throws JMSException {
        return JmsExceptionTranslator.get(() -> enlisted().receive());
    }

    @Override
    public Message receive(long timeoutMs) throws JMSException {
        return JmsExceptionTranslator.get(() -> enlisted().receive(timeoutMs));
    }

    @Override
    public Message receiveNoWait() throws JMSException {
        return JmsExceptionTranslator.get(() -> enlisted().receiveNoWait());
    }

    @Override
    public String getMessageSelector() throws JMSException {
        return JmsExceptionTranslator.get(() -> consumer().getMessageSelector());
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
        consumer();
        return (Queue) destination;
    }

    @Override
    public Topic getTopic() throws JMSException {
        consumer();
        return (Topic) destination;
    }

    @Override
    public boolean getNoLocal() throws JMSException {
        consumer();
        return isNoLocal;
    }

    @Override
    public void close() throws JMSException {
        if (!isClosed) {
            isClosed = true;
            session.closed(this);
            JmsExceptionTranslator.run(consumer::close);
        }
    }
}
