package io.epona.jms;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.link.ClientLink;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.Way;
import io.epona.jms.listener.FailureReports;
import io.epona.jms.listener.ListenerThreads;
import io.epona.jms.message.ObjectFilter;
import io.epona.jms.receive.Source;
import io.epona.jms.receive.SubscriptionTerms;
import io.epona.jms.session.CloseLimit;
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
final class EponaConnection implements QueueConnection, TopicConnection, SessionHost {
    private static final String OBJECT_CLASSES_PROPERTY = "io.epona.jms.objectClasses";

    private final EponaRuntime runtime;
    private final Domain domain;
    private final EponaUri uri;
    private final ClientLink link;
    private final Temporaries temporaries;
    private final ObjectFilter objectFilter;
    private final ReentrantLock lock = new ReentrantLock();
    private String clientId;
    private boolean isUsed;
    private volatile boolean isClosed;
    /** Held during a close. */
    private final ReentrantLock closing = new ReentrantLock();

    private final FailureReports failures = new FailureReports();
    private final ConnectionConsumers connectionConsumers = new ConnectionConsumers(this, failures::add);
    private final ConnectionSessions sessions = new ConnectionSessions(lock, connectionConsumers);

    private EponaConnection(Way way, EponaRuntime runtime, Domain domain) throws JMSException {
        this.runtime = runtime;
        this.uri = way.uri();
        this.domain = domain;
        this.clientId = uri.clientId() == null ? null : Destinations.requireClientId(uri.clientId());
        this.objectFilter = ObjectFilter.standard()
                .allowing(uri.text(UriText.OBJECT_CLASSES))
                .allowing(System.getProperty(OBJECT_CLASSES_PROPERTY));
        this.link = ClientLink.connect(way, runtime.client(), failures::add);
        this.temporaries = new Temporaries(link.temporaryNames());
        runtime.threads().enter();
    }

    /** Connects to a broker. Blocks for at most the connect timeout per host. */
    static EponaConnection open(Way way, EponaRuntime runtime, Domain domain) throws JMSException {
        EponaConnection connection = new EponaConnection(way, runtime, domain);
        boolean isOpen = false;
        try {
            runtime.add(connection);
            if (way.uri().clientId() != null) {
                connection.use();
            }
            isOpen = true;
            return connection;
        } finally {
            if (!isOpen) {
                connection.close();
            }
        }
    }

    @Override
    public ListenerThreads listenerThreads() {
        return runtime.threads();
    }

    @Override
    public Temporaries temporaries() {
        return temporaries;
    }

    @Override
    public ObjectFilter objectFilter() {
        return objectFilter;
    }

    private void checkOpen() throws JMSException {
        if (isClosed) {
            throw JmsErrors.of(ErrorCode.CLOSED, "connection is closed");
        }
    }

    /** The first use fixes the client id and performs the handshake. */
    private void use() throws JMSException {
        checkOpen();
        String finalClientId;
        lock.lock();
        try {
            isUsed = true;
            finalClientId = clientId == null ? "" : clientId;
        } finally {
            lock.unlock();
        }
        link.introduce(finalClientId);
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
        Destinations.requireClientId(newClientId);
        lock.lock();
        try {
            if (isUsed || clientId != null) {
                throw JmsErrors.of(
                        ErrorCode.ILLEGAL_STATE,
                        "client id can be set once, before anything else: clientId=" + clientId + " used=" + isUsed);
            }
            link.introduce(newClientId);
            clientId = newClientId;
            isUsed = true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void requireClientId(String what) throws JMSException {
        if (clientId == null) {
            throw JmsErrors.of(
                    ErrorCode.CLIENT_ID_REQUIRED,
                    "a durable subscription needs a client id, unless it is shared: " + what);
        }
    }

    @Override
    public ConnectionMetaData getMetaData() throws JMSException {
        use();
        return new EponaMetaData();
    }

    @Override
    public ExceptionListener getExceptionListener() throws JMSException {
        checkOpen();
        return failures.listener();
    }

    @Override
    public void setExceptionListener(ExceptionListener listener) throws JMSException {
        checkOpen();
        failures.setListener(listener);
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
        return open(isTransacted ? Session.SESSION_TRANSACTED : SessionModes.untransacted(mode), domain);
    }

    @Override
    public QueueSession createQueueSession(boolean isTransacted, int mode) throws JMSException {
        return open(isTransacted ? Session.SESSION_TRANSACTED : SessionModes.untransacted(mode), Domain.QUEUES);
    }

    @Override
    public TopicSession createTopicSession(boolean isTransacted, int mode) throws JMSException {
        return open(isTransacted ? Session.SESSION_TRANSACTED : SessionModes.untransacted(mode), Domain.TOPICS);
    }

    EponaSession open(int mode, Domain sessionDomain) throws JMSException {
        SessionModes.requireMode(mode);
        use();
        ClientSession session = link.openSession(mode == Session.SESSION_TRANSACTED);
        return sessions.add(SessionCore.of(this, session, mode), sessionDomain);
    }

    /** Opens an XA session. */
    EponaSession openExternal(Domain sessionDomain) throws JMSException {
        use();
        return sessions.add(SessionCore.external(this, link.openSession(false)), sessionDomain);
    }

    @Override
    public ClientLink link() {
        return link;
    }

    @Override
    public void remove(SessionCore session) {
        sessions.remove(session);
    }

    @Override
    public List<SessionCore> sessions() {
        return sessions.all();
    }

    @Override
    public void start() throws JMSException {
        use();
        sessions.setStarted(true);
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
        use();
        sessions.stop();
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
        sessions.refuseInListener("Connection.close");
        closing.lock();
        try {
            if (!isClosed) {
                sessions.endListeners();
                end(link.closeLimit());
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

    private void end(CloseLimit limit) throws JMSException {
        List<SessionCore> all = sessions();
        all.forEach(session -> session.completions().awaitAll(limit));
        boolean isDisconnecting = !link.isInAnyBranch();
        JMSException failure = connectionConsumers.close(limit, isDisconnecting);
        for (SessionCore session : all) {
            try {
                session.closing().end(limit, isDisconnecting);
            } catch (JMSException e) {
                failure = e;
            }
        }
        isClosed = true;
        link.close();
        all.forEach(session -> session.closing().awaitCompletions());
        runtime.threads().leave();
        runtime.remove(this);
        if (failure != null) {
            throw failure;
        }
    }

    private ConnectionConsumer consumer(Source source, ServerSessionPool pool, int maxMessages) throws JMSException {
        ConnectionConsumers.require(pool, maxMessages);
        use();
        ClientSession session = link.openSession(false);
        EponaConnectionConsumer consumer = connectionConsumers.open(session, source, pool, maxMessages);
        boolean isTooLate = sessions.startConsumerSession(session);
        if (isTooLate) {
            consumer.close();
            throw JmsErrors.of(ErrorCode.CLOSED, "connection is closing");
        }
        consumer.start();
        return consumer;
    }

    private ConnectionConsumer consumer(
            Topic topic, String name, String selector, SubscriptionTerms terms, ServerSessionPool pool, int maxMessages)
            throws JMSException {
        checkOpen();
        Source source = Destinations.subscription(Destinations.require(topic), name, selector, terms);
        return consumer(source, pool, maxMessages);
    }

    /**
     * Starts loading messages into an application server's sessions. Blocks until the broker has accepted the consumer.
     */
    @Override
    public ConnectionConsumer createConnectionConsumer(
            Destination destination, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        checkOpen();
        return consumer(Destinations.source(Destinations.require(destination), selector, false), pool, maxMessages);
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
        domain.refuse(Domain.QUEUES, "createSharedConnectionConsumer");
        return consumer(topic, name, selector, SubscriptionTerms.SHARED, pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        domain.refuse(Domain.QUEUES, "createDurableConnectionConsumer");
        checkOpen();
        requireClientId("subscription=" + name);
        return consumer(topic, name, selector, SubscriptionTerms.durable(false), pool, maxMessages);
    }

    @Override
    public ConnectionConsumer createSharedDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        domain.refuse(Domain.QUEUES, "createSharedDurableConnectionConsumer");
        return consumer(topic, name, selector, SubscriptionTerms.SHARED_DURABLE, pool, maxMessages);
    }
}
