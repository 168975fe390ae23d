package io.epona.ra.outbound;

import io.epona.jms.errors.JmsExceptionFactory;
import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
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
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.TopicPublisher;
import jakarta.jms.TopicSession;
import jakarta.jms.TopicSubscriber;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XATopicSession;
import java.io.Serializable;
import java.util.function.Function;
import javax.transaction.xa.XAResource;

/**
 * An application's session on a pooled connection. It takes part in the calling thread's JTA transaction, if there
 * is one; see {@link PooledSessionMode}.
 *
 * <p>Single-threaded, like any session.
 */
final class PooledSessionHandle implements XAQueueSession, XATopicSession, QueueSession, TopicSession {
    private final SessionOpenConsumers consumers = new SessionOpenConsumers();
    private final PooledConnectionHandle connection;
    private final PooledSessionBinding binding;
    private final SessionMessagingDomain domain;
    private final PooledSessionMode mode;

    PooledSessionHandle(
            PooledConnectionHandle connection, SessionMessagingDomain domain, SessionModePolicy modes, int mode) {
        this.connection = connection;
        this.binding = connection.newBinding(this::close);
        this.domain = domain;
        this.mode = new PooledSessionMode(binding, modes, mode);
    }

    PooledSessionMode mode() {
        return mode;
    }

    PooledSessionBinding binding() {
        return binding;
    }

    void checkOpen() throws IllegalStateException {
        binding.checkOpen();
    }

    /** The client's context for work in the calling thread's transaction; it may be another one in the next. */
    JMSContext context() throws JMSException {
        return binding.current().context();
    }

    /** As {@link #context}, for browsers and temporary destinations: it stays the same until the session is closed. */
    JMSContext pinnedContext() throws JMSException {
        return binding.pinned().context();
    }

    /** Registers a consumer or browser that is closed with the session. */
    void opened(AutoCloseable consumer) {
        consumers.add(consumer);
    }

    void closed(AutoCloseable consumer) {
        consumers.remove(consumer);
    }

    @Override
    public void close() {
        consumers.close();
        mode.close();
        if (binding.close()) {
            connection.onSessionClosed();
        }
    }

    @Override
    public Session getSession() throws JMSException {
        checkOpen();
        return this;
    }

    @Override
    public QueueSession getQueueSession() throws JMSException {
        checkOpen();
        return this;
    }

    @Override
    public TopicSession getTopicSession() throws JMSException {
        checkOpen();
        return this;
    }

    /** The server enlists it; an application that does so too joins the same branch. */
    @Override
    public XAResource getXAResource() {
        try {
            return binding.resource();
        } catch (JMSException e) {
            throw JmsExceptionFactory.unchecked(e);
        }
    }

    private <T> T get(JmsExceptionTranslator.Call<T> call) throws JMSException {
        return JmsExceptionTranslator.get(call);
    }

    @Override
    public BytesMessage createBytesMessage() throws JMSException {
        return get(() -> context().createBytesMessage());
    }

    @Override
    public MapMessage createMapMessage() throws JMSException {
        return get(() -> context().createMapMessage());
    }

    @Override
    public Message createMessage() throws JMSException {
        return get(() -> context().createMessage());
    }

    @Override
    public ObjectMessage createObjectMessage() throws JMSException {
        return get(() -> context().createObjectMessage());
    }

    @Override
    public ObjectMessage createObjectMessage(Serializable object) throws JMSException {
        return get(() -> context().createObjectMessage(object));
    }

    @Override
    public StreamMessage createStreamMessage() throws JMSException {
        return get(() -> context().createStreamMessage());
    }

    @Override
    public TextMessage createTextMessage() throws JMSException {
        return get(() -> context().createTextMessage());
    }

    @Override
    public TextMessage createTextMessage(String text) throws JMSException {
        return get(() -> context().createTextMessage(text));
    }

    @Override
    public boolean getTransacted() throws JMSException {
        return mode.current() == Session.SESSION_TRANSACTED;
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        return mode.current();
    }

    @Override
    public void commit() throws JMSException {
        mode.complete("commit", JMSContext::commit);
    }

    @Override
    public void rollback() throws JMSException {
        mode.complete("rollback", JMSContext::rollback);
    }

    @Override
    public void recover() throws JMSException {
        mode.recover();
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        throw JmsExceptionTranslator.forbidden("Session.getMessageListener");
    }

    @Override
    public void setMessageListener(MessageListener listener) throws JMSException {
        throw JmsExceptionTranslator.forbidden("Session.setMessageListener");
    }

    @Override
    public void run() {
        throw JmsExceptionTranslator.forbiddenUnchecked("Session.run");
    }

    private PooledProducerHandle producer(Destination destination) throws JMSException {
        return new PooledProducerHandle(new RebindingPooledProducer(binding, mode), destination);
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

    private PooledConsumerHandle consumer(
            Destination destination, boolean isNoLocal, Function<JMSContext, JMSConsumer> opener) throws JMSException {
        return new PooledConsumerHandle(
                new RebindingPooledConsumer(this, destination, false, opener), destination, isNoLocal);
    }

    private PooledConsumerHandle durable(Topic topic, boolean isNoLocal, Function<JMSContext, JMSConsumer> opener)
            throws JMSException {
        return new PooledConsumerHandle(new RebindingPooledConsumer(this, topic, true, opener), topic, isNoLocal);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination) throws JMSException {
        return createConsumer(destination, null);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination, String selector) throws JMSException {
        return createConsumer(destination, selector, false);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination, String selector, boolean isNoLocal)
            throws JMSException {
        return consumer(destination, isNoLocal, context -> context.createConsumer(destination, selector, isNoLocal));
    }

    @Override
    public QueueReceiver createReceiver(Queue queue) throws JMSException {
        return createReceiver(queue, null);
    }

    @Override
    public QueueReceiver createReceiver(Queue queue, String selector) throws JMSException {
        return consumer(queue, false, context -> context.createConsumer(queue, selector));
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic) throws JMSException {
        return createSubscriber(topic, null, false);
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic, String selector, boolean isNoLocal) throws JMSException {
        return consumer(topic, isNoLocal, context -> context.createConsumer(topic, selector, isNoLocal));
    }

    @Override
    public MessageConsumer createSharedConsumer(Topic topic, String name) throws JMSException {
        return createSharedConsumer(topic, name, null);
    }

    @Override
    public MessageConsumer createSharedConsumer(Topic topic, String name, String selector) throws JMSException {
        domain.rejectIf(SessionMessagingDomain.QUEUES, "createSharedConsumer");
        return consumer(topic, false, context -> context.createSharedConsumer(topic, name, selector));
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name) throws JMSException {
        return createDurableSubscriber(topic, name, null, false);
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name, String selector, boolean isNoLocal)
            throws JMSException {
        domain.rejectIf(SessionMessagingDomain.QUEUES, "createDurableSubscriber");
        return durable(topic, isNoLocal, context -> context.createDurableConsumer(topic, name, selector, isNoLocal));
    }

    @Override
    public MessageConsumer createDurableConsumer(Topic topic, String name) throws JMSException {
        return createDurableSubscriber(topic, name);
    }

    @Override
    public MessageConsumer createDurableConsumer(Topic topic, String name, String selector, boolean isNoLocal)
            throws JMSException {
        return createDurableSubscriber(topic, name, selector, isNoLocal);
    }

    @Override
    public MessageConsumer createSharedDurableConsumer(Topic topic, String name) throws JMSException {
        return createSharedDurableConsumer(topic, name, null);
    }

    @Override
    public MessageConsumer createSharedDurableConsumer(Topic topic, String name, String selector) throws JMSException {
        domain.rejectIf(SessionMessagingDomain.QUEUES, "createSharedDurableConsumer");
        return durable(topic, false, context -> context.createSharedDurableConsumer(topic, name, selector));
    }

    @Override
    public Queue createQueue(String name) throws JMSException {
        domain.rejectIf(SessionMessagingDomain.TOPICS, "createQueue");
        return get(() -> context().createQueue(name));
    }

    @Override
    public Topic createTopic(String name) throws JMSException {
        domain.rejectIf(SessionMessagingDomain.QUEUES, "createTopic");
        return get(() -> context().createTopic(name));
    }

    @Override
    public QueueBrowser createBrowser(Queue queue) throws JMSException {
        return createBrowser(queue, null);
    }

    @Override
    public QueueBrowser createBrowser(Queue queue, String selector) throws JMSException {
        domain.rejectIf(SessionMessagingDomain.TOPICS, "createBrowser");
        QueueBrowser browser = get(() -> pinnedContext().createBrowser(queue, selector));
        opened(browser::close);
        return browser;
    }

    @Override
    public TemporaryQueue createTemporaryQueue() throws JMSException {
        domain.rejectIf(SessionMessagingDomain.TOPICS, "createTemporaryQueue");
        TemporaryQueue queue = get(() -> pinnedContext().createTemporaryQueue());
        registerTemporary(queue, queue::delete);
        return queue;
    }

    @Override
    public TemporaryTopic createTemporaryTopic() throws JMSException {
        domain.rejectIf(SessionMessagingDomain.QUEUES, "createTemporaryTopic");
        TemporaryTopic topic = get(() -> pinnedContext().createTemporaryTopic());
        registerTemporary(topic, topic::delete);
        return topic;
    }

    /** A temporary destination lives as long as the application's connection. */
    private void registerTemporary(Destination temporary, JmsExceptionTranslator.Action delete) throws JMSException {
        PhysicalConnection owner = binding.pinned();
        owner.addTemporary(temporary, delete);
        connection.retain(owner);
    }

    @Override
    public void unsubscribe(String name) throws JMSException {
        domain.rejectIf(SessionMessagingDomain.QUEUES, "unsubscribe");
        JmsExceptionTranslator.run(() -> context().unsubscribe(name));
    }
}
