package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.listener.ExceptionListenerDispatcher;
import io.epona.jms.listener.ListenerThreadPool;
import io.epona.jms.message.DeserializationFilter;
import io.epona.jms.migration.ForeignSyntaxCheck;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.SubscriptionOptions;
import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriText;
import jakarta.jms.ConnectionConsumer;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicSession;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** A JMS connection for all messaging domains. Any thread. */
public sealed class EponaConnection implements QueueConnection, TopicConnection, SessionOwnerConnection
        permits EponaXAConnection {
    private static final String OBJECT_CLASSES_PROPERTY = "io.epona.jms.objectClasses";

    private final ConnectionGroup group;
    private final MessagingDomain domain;
    private final EponaUri uri;
    private final ShardedConnection link;
    private final TemporaryDestinationFactory temporaries;
    private final DeserializationFilter objectFilter;
    private final ForeignSyntaxCheck foreignSyntax;
    private final ReentrantLock lock = new ReentrantLock();
    private String clientId;
    private boolean isUsed;
    private volatile boolean isClosed;
    /** Held during a close. */
    private final ReentrantLock closing = new ReentrantLock();

    private final ExceptionListenerDispatcher exceptionDispatcher;
    private final ConnectionErrors errors;
    private final ConnectionConsumerSet connectionConsumers;
    private final ConnectionSessionSet sessions;

    /** Connects to a broker. Blocks for at most the connect timeout per host. {@link #register} must follow. */
    EponaConnection(BrokerUriAndCredentials target, ConnectionGroup group, MessagingDomain domain) throws JMSException {
        this.group = group;
        this.exceptionDispatcher =
                new ExceptionListenerDispatcher(group.client().platform());
        this.errors = new ConnectionErrors(target.uri(), exceptionDispatcher);
        this.connectionConsumers = new ConnectionConsumerSet(this, errors::onWarning);
        this.sessions = new ConnectionSessionSet(lock, connectionConsumers);
        this.uri = target.uri();
        this.domain = domain;
        this.clientId = uri.clientId() == null ? null : DestinationValidator.requireClientId(uri.clientId());
        this.objectFilter = DeserializationFilter.standard()
                .allowing(uri.text(UriText.OBJECT_CLASSES))
                .allowing(System.getProperty(OBJECT_CLASSES_PROPERTY));
        this.foreignSyntax = group.foreignSyntaxCheck(uri);
        this.link = new ShardedConnection(target, group.client(), errors);
        this.temporaries = new TemporaryDestinationFactory(link);
        group.threads().enter();
    }

    /** Adds the connection to its group, and claims the URI's client id. Closes the connection if either fails. */
    void register() throws JMSException {
        boolean isOpen = false;
        try {
            group.add(this);
            if (uri.clientId() != null) {
                use();
            }
            isOpen = true;
        } finally {
            if (!isOpen) {
                close();
            }
        }
    }

    /** Whether a broker is connected right now. */
    public boolean isConnected() {
        return link.isConnected();
    }

    /** The number of errors so far that no call could throw, and that have left the connection usable. */
    public long warningCount() {
        return errors.warningCount();
    }

    @Override
    public ListenerThreadPool listenerThreads() {
        return group.threads();
    }

    @Override
    public ClientPlatform platform() {
        return group.client().platform();
    }

    @Override
    public TemporaryDestinationFactory temporaries() {
        return temporaries;
    }

    @Override
    public DeserializationFilter objectFilter() {
        return objectFilter;
    }

    @Override
    public ForeignSyntaxCheck foreignSyntax() {
        return foreignSyntax;
    }

    @Override
    public String clientId() {
        return clientId == null ? "" : clientId;
    }

    private void checkOpen() throws JMSException {
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "connection is closed");
        }
    }

    /** The first use fixes the client id and performs the handshake. */
    private void use() throws JMSException {
        checkOpen();
        String finalClientId;
        lock.lock();
        try {
            isUsed = true;
            finalClientId = clientId();
        } finally {
            lock.unlock();
        }
        link.handshake(finalClientId);
    }

    @Override
    public String getClientID() throws JMSException {
        checkOpen();
        return clientId;
    }

    /**
     * Sets the client id and performs the handshake with it.
     *
     * @throws jakarta.jms.IllegalStateException if the connection was already used or has a client id
     * @throws jakarta.jms.InvalidClientIDException if the id is invalid or in use by another connection
     */
    @Override
    public void setClientID(String newClientId) throws JMSException {
        checkOpen();
        DestinationValidator.requireClientId(newClientId);
        lock.lock();
        try {
            if (isUsed || clientId != null) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE,
                        "client id can be set once, before anything else: clientId=" + clientId + " used=" + isUsed);
            }
            link.handshake(newClientId);
            clientId = newClientId;
            isUsed = true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void requireClientId(String what) throws JMSException {
        if (clientId == null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.CLIENT_ID_REQUIRED,
                    "a durable subscription needs a client id, unless it is shared: " + what);
        }
    }

    /** Does not count as a use: pools read the JMS version of a new connection before it gets its client id. */
    @Override
    public ConnectionMetaData getMetaData() throws JMSException {
        checkOpen();
        return new EponaMetaData(link::verifiesSender);
    }

    @Override
    public ExceptionListener getExceptionListener() throws JMSException {
        checkOpen();
        return exceptionDispatcher.listener();
    }

    @Override
    public void setExceptionListener(ExceptionListener listener) throws JMSException {
        checkOpen();
        exceptionDispatcher.setListener(listener);
    }

    @Override
    public Session createSession() throws JMSException {
        return createSession(Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public Session createSession(int mode) throws JMSException {
        return open(mode, domain);
    }

    @Override
    public Session createSession(boolean isTransacted, int mode) throws JMSException {
        return open(isTransacted ? Session.SESSION_TRANSACTED : SessionModeValidator.untransacted(mode), domain);
    }

    @Override
    public QueueSession createQueueSession(boolean isTransacted, int mode) throws JMSException {
        return open(
                isTransacted ? Session.SESSION_TRANSACTED : SessionModeValidator.untransacted(mode),
                MessagingDomain.QUEUES);
    }

    @Override
    public TopicSession createTopicSession(boolean isTransacted, int mode) throws JMSException {
        return open(
                isTransacted ? Session.SESSION_TRANSACTED : SessionModeValidator.untransacted(mode),
                MessagingDomain.TOPICS);
    }

    EponaSession open(int mode, MessagingDomain sessionDomain) throws JMSException {
        SessionModeValidator.requireMode(mode);
        use();
        ShardedSession session = link.openSession(mode == Session.SESSION_TRANSACTED);
        return sessions.add(JmsSessionState.of(this, session, mode), sessionDomain);
    }

    /** Opens an XA session. */
    EponaSession openXaSession(MessagingDomain sessionDomain) throws JMSException {
        use();
        return sessions.add(JmsSessionState.xa(this, link.openSession(false)), sessionDomain);
    }

    @Override
    public ShardedConnection link() {
        return link;
    }

    @Override
    public void remove(JmsSessionState session) {
        sessions.remove(session);
    }

    @Override
    public List<JmsSessionState> sessions() {
        return sessions.all();
    }

    /**
     * Takes effect even if it throws because the first handshake fails. The next call repeats that handshake, and a
     * framework that has cached the connection does not start it again.
     */
    @Override
    public void start() throws JMSException {
        checkOpen();
        sessions.setStarted(true);
        use();
    }

    /**
     * Blocks until running message listeners have returned; they can still receive until then. Nothing is delivered
     * afterwards.
     *
     * @throws jakarta.jms.IllegalStateException if called from a message listener of this connection; completion
     *     listeners may call it
     */
    @Override
    public void stop() throws JMSException {
        checkOpen();
        sessions.stop();
        use();
    }

    /**
     * Closes the connection and its sessions. Blocks until running listeners have returned, which can use the
     * connection until then, and until acknowledgements are durable. The latter wait is bounded by the request timeout,
     * or by the connect timeout while disconnected. A concurrent second call waits too.
     *
     * @throws JMSException if acknowledgements were not confirmed in time, so that messages may be redelivered
     */
    @Override
    public void close() throws JMSException {
        sessions.checkNotInListener("Connection.close");
        closing.lock();
        try {
            if (!isClosed) {
                sessions.endListeners();
                end(link.closeDeadline());
            }
        } finally {
            closing.unlock();
        }
    }

    /** Closes the connection without staying connected for its uncompleted XA branches. */
    void abandon() throws JMSException {
        try {
            close();
        } finally {
            link.abandon();
        }
    }

    private void end(CloseDeadline deadline) throws JMSException {
        List<JmsSessionState> all = sessions();
        all.forEach(session -> session.completions().awaitAll(deadline));
        boolean isDisconnecting = !link.isInAnyBranch();
        JMSException failure = connectionConsumers.close(deadline, isDisconnecting);
        for (JmsSessionState session : all) {
            try {
                session.closer().end(deadline, isDisconnecting);
            } catch (JMSException e) {
                failure = e;
            }
        }
        isClosed = true;
        link.close();
        all.forEach(session -> session.closer().awaitCompletions());
        group.threads().leave();
        group.remove(this);
        if (failure != null) {
            throw failure;
        }
    }

    private ConnectionConsumer consumer(ConsumerDestinationSpec spec, ServerSessionPool pool, int maxMessages)
            throws JMSException {
        ConnectionConsumerSet.require(pool, maxMessages);
        use();
        ShardedSession session = link.openSession(false);
        EponaConnectionConsumer consumer = connectionConsumers.open(session, spec, pool, maxMessages);
        boolean isTooLate = sessions.startConsumerSession(session);
        if (isTooLate) {
            consumer.close();
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "connection is closing");
        }
        consumer.start();
        return consumer;
    }

    private ConnectionConsumer consumer(
            Topic topic,
            String name,
            String selector,
            SubscriptionOptions options,
            ServerSessionPool pool,
            int maxMessages)
            throws JMSException {
        checkOpen();
        EponaDestination own = DestinationValidator.require(topic);
        foreignSyntax.check(own);
        return consumer(DestinationValidator.subscription(own, name, selector, options), pool, maxMessages);
    }

    /**
     * Starts loading messages into an application server's sessions. Blocks until the broker has accepted the consumer.
     */
    @Override
    public ConnectionConsumer createConnectionConsumer(
            Destination destination, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        checkOpen();
        EponaDestination own = DestinationValidator.require(destination);
        foreignSyntax.check(own);
        return consumer(DestinationValidator.source(own, selector, false), pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Queue queue, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        return createConnectionConsumer((Destination) queue, selector, pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Topic topic, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        return createConnectionConsumer((Destination) topic, selector, pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createSharedConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createSharedConnectionConsumer");
        return consumer(topic, name, selector, SubscriptionOptions.SHARED, pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createDurableConnectionConsumer");
        checkOpen();
        requireClientId("subscription=" + name);
        return consumer(topic, name, selector, SubscriptionOptions.durable(false), pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createSharedDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        domain.rejectIf(MessagingDomain.QUEUES, "createSharedDurableConnectionConsumer");
        return consumer(topic, name, selector, SubscriptionOptions.SHARED_DURABLE, pool, maxMessages);
    }
}
