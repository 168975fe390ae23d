package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.message.EponaBytesMessage;
import io.epona.jms.message.EponaMapMessage;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.EponaObjectMessage;
import io.epona.jms.message.EponaStreamMessage;
import io.epona.jms.message.EponaTextMessage;
import io.epona.jms.receive.SubscriptionOptions;
import io.epona.jms.shard.ShardedSession;
import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.QueueReceiver;
import jakarta.jms.QueueSender;
import jakarta.jms.QueueSession;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.TopicPublisher;
import jakarta.jms.TopicSession;
import jakarta.jms.TopicSubscriber;
import java.io.Serializable;

/**
 * A JMS session for all messaging domains: creates messages, producers and consumers. Its state is in its {@link
 * JmsSessionState}.
 */
public sealed class EponaSession implements QueueSession, TopicSession permits EponaXASession {
    private final JmsSessionState state;
    private final MessagingDomain domain;

    EponaSession(JmsSessionState state, MessagingDomain domain) {
        this.state = state;
        this.domain = domain;
    }

    MessagingDomain domain() {
        return domain;
    }

    JmsSessionState state() {
        return state;
    }

    /** For a tool that sends encoded messages in this session's transaction. */
    public ShardedSession protocolSession() {
        return state.protocolSession();
    }

    @Override
    public BytesMessage createBytesMessage() throws JMSException {
        state.checkOpen();
        return new EponaBytesMessage();
    }

    @Override
    public MapMessage createMapMessage() throws JMSException {
        state.checkOpen();
        return new EponaMapMessage();
    }

    @Override
    public Message createMessage() throws JMSException {
        state.checkOpen();
        return new EponaMessage();
    }

    @Override
    public ObjectMessage createObjectMessage() throws JMSException {
        state.checkOpen();
        return new EponaObjectMessage();
    }

    @Override
    public ObjectMessage createObjectMessage(Serializable object) throws JMSException {
        state.checkOpen();
        EponaObjectMessage message = new EponaObjectMessage();
        message.setObject(object);
        return message;
    }

    @Override
    public StreamMessage createStreamMessage() throws JMSException {
        state.checkOpen();
        return new EponaStreamMessage();
    }

    @Override
    public TextMessage createTextMessage() throws JMSException {
        state.checkOpen();
        return new EponaTextMessage();
    }

    @Override
    public TextMessage createTextMessage(String text) throws JMSException {
        state.checkOpen();
        EponaTextMessage message = new EponaTextMessage();
        message.setText(text);
        return message;
    }

    @Override
    public boolean getTransacted() throws JMSException {
        state.checkOpen();
        return state.isTransacted();
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        state.checkOpen();
        return state.mode();
    }

    @Override
    public void commit() throws JMSException {
        state.commit();
    }

    @Override
    public void rollback() throws JMSException {
        state.rollback();
    }

    @Override
    public void recover() throws JMSException {
        state.recover();
    }

    @Override
    public void close() throws JMSException {
        state.close();
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        state.checkOpen();
        return state.loaded().listener();
    }

    /**
     * Sets the listener that {@link #run} calls.
     *
     * @throws jakarta.jms.IllegalStateException if the session is closed or a consumer of it has a listener
     */
    @Override
    public void setMessageListener(MessageListener listener) throws JMSException {
        state.checkOpen();
        state.loaded().setListener(listener);
    }

    /**
     * Called by an application server: invokes the session's listener for each message that a connection consumer has
     * loaded.
     */
    @Override
    public void run() {
        UncheckedJmsCalls.run(() -> {
            state.checkOpen();
            state.loaded().run();
        });
    }

    @Override
    public Queue createQueue(String name) throws JMSException {
        domain.rejectIf(MessagingDomain.TOPICS, "createQueue");
        state.checkOpen();
        return DestinationValidator.named(name, EponaQueue::new);
    }

    @Override
    public Topic createTopic(String name) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createTopic");
        state.checkOpen();
        return DestinationValidator.named(name, EponaTopic::new);
    }

    @Override
    public TemporaryQueue createTemporaryQueue() throws JMSException {
        domain.rejectIf(MessagingDomain.TOPICS, "createTemporaryQueue");
        return state.temporaries().createQueue();
    }

    @Override
    public TemporaryTopic createTemporaryTopic() throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createTemporaryTopic");
        return state.temporaries().createTopic();
    }

    @Override
    public QueueBrowser createBrowser(Queue queue) throws JMSException {
        return createBrowser(queue, null);
    }

    /** Blocks until the broker has accepted the selector. */
    @Override
    public QueueBrowser createBrowser(Queue queue, String selector) throws JMSException {
        domain.rejectIf(MessagingDomain.TOPICS, "createBrowser");
        EponaQueue own = DestinationValidator.requireQueue(queue);
        state.checkOpen();
        state.foreignSyntax().check(own);
        String sent = SelectorValidator.require(selector);
        state.protocolSession().consumers().checkBrowser(own.name(), sent);
        return new EponaBrowser(state, own, sent);
    }

    @Override
    public MessageProducer createProducer(Destination destination) throws JMSException {
        return producer(destination);
    }

    @Override
    public QueueSender createSender(Queue queue) throws JMSException {
        return producer(queue);
    }

    @Override
    public TopicPublisher createPublisher(Topic topic) throws JMSException {
        return producer(topic);
    }

    private EponaProducer producer(Destination destination) throws JMSException {
        state.checkOpen();
        if (destination == null) {
            return new EponaProducer(state, null);
        }
        EponaDestination own = DestinationValidator.require(destination);
        state.foreignSyntax().check(own);
        return new EponaProducer(state, own);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination) throws JMSException {
        return createConsumer(destination, null, false);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination, String selector) throws JMSException {
        return createConsumer(destination, selector, false);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination, String selector, boolean isNoLocal)
            throws JMSException {
        return state.openConsumer(DestinationValidator.require(destination), selector, isNoLocal);
    }

    @Override
    public QueueReceiver createReceiver(Queue queue) throws JMSException {
        return createReceiver(queue, null);
    }

    @Override
    public QueueReceiver createReceiver(Queue queue, String selector) throws JMSException {
        return state.openConsumer(DestinationValidator.require(queue), selector, false);
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic) throws JMSException {
        return createSubscriber(topic, null, false);
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic, String selector, boolean isNoLocal) throws JMSException {
        return state.openConsumer(DestinationValidator.require(topic), selector, isNoLocal);
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name) throws JMSException {
        return createDurableSubscriber(topic, name, null, false);
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name, String selector, boolean isNoLocal)
            throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createDurableSubscriber");
        return state.openConsumer(
                DestinationValidator.require(topic), name, selector, SubscriptionOptions.durable(isNoLocal));
    }

    @Override
    public MessageConsumer createDurableConsumer(Topic topic, String name) throws JMSException {
        return createDurableConsumer(topic, name, null, false);
    }

    @Override
    public MessageConsumer createDurableConsumer(Topic topic, String name, String selector, boolean isNoLocal)
            throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createDurableConsumer");
        return state.openConsumer(
                DestinationValidator.require(topic), name, selector, SubscriptionOptions.durable(isNoLocal));
    }

    @Override
    public MessageConsumer createSharedConsumer(Topic topic, String name) throws JMSException {
        return createSharedConsumer(topic, name, null);
    }

    @Override
    public MessageConsumer createSharedConsumer(Topic topic, String name, String selector) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createSharedConsumer");
        return state.openConsumer(DestinationValidator.require(topic), name, selector, SubscriptionOptions.SHARED);
    }

    @Override
    public MessageConsumer createSharedDurableConsumer(Topic topic, String name) throws JMSException {
        return createSharedDurableConsumer(topic, name, null);
    }

    @Override
    public MessageConsumer createSharedDurableConsumer(Topic topic, String name, String selector) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createSharedDurableConsumer");
        return state.openConsumer(
                DestinationValidator.require(topic), name, selector, SubscriptionOptions.SHARED_DURABLE);
    }

    @Override
    public void unsubscribe(String name) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "unsubscribe");
        state.unsubscribe(name);
    }
}
