package io.epona.ra.outbound;

import io.epona.jms.errors.JmsExceptionFactory;
import jakarta.jms.ConnectionConsumer;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.QueueSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TopicSession;
import jakarta.jms.XAJMSContext;
import jakarta.jms.XAQueueConnection;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XASession;
import jakarta.jms.XATopicConnection;
import jakarta.jms.XATopicSession;
import jakarta.resource.spi.ConnectionRequestInfo;

/**
 * An application's connection in a server. It has at most one session at a time, and only the session takes a pooled
 * connection, so an application can cache this handle in a field. Thread-safe.
 */
public final class PooledConnectionHandle implements XAQueueConnection, XATopicConnection {
    private final PooledConnectionSource source;
    private final ConnectionRequestInfo request;
    private final SessionMessagingDomain domain;
    private final String clientId;
    private PooledSessionHandle session;
    /** Pins the physical connection that owns the temporary destinations; null if there are none. */
    private PhysicalConnection.Pin temporaries;

    private boolean isStarted;
    private boolean isClosed;

    /** @param clientId the connection factory's client id, or null */
    public PooledConnectionHandle(
            PooledConnectionSource source,
            ConnectionRequestInfo request,
            SessionMessagingDomain domain,
            String clientId) {
        this.source = source;
        this.request = request;
        this.domain = domain;
        this.clientId = clientId;
    }

    /** Opens the session and wraps it and this connection in a context. May block on the pool. */
    public XAJMSContext asContext(int mode) {
        try {
            return PooledJmsContextHandle.of(this, open(domain, source.modes().modeOfContext(mode)));
        } catch (JMSException e) {
            throw JmsExceptionFactory.unchecked(e);
        }
    }

    private void checkOpen() throws IllegalStateException {
        if (isClosed) {
            throw new IllegalStateException("connection is closed");
        }
    }

    private synchronized PooledSessionHandle open(SessionMessagingDomain sessionKind, int mode) throws JMSException {
        checkOpen();
        source.modes().check(mode);
        if (session != null) {
            throw new IllegalStateException(
                    "a connection has one session at a time in a Jakarta EE server: close the other one first");
        }
        if (temporaries != null && temporaries.connection().hasFailed()) {
            releaseTemporaries();
        }
        PooledSessionHandle opened = new PooledSessionHandle(this, sessionKind, source.modes(), mode);
        opened.binding().open(temporaries == null ? null : temporaries.connection());
        session = opened;
        if (isStarted) {
            opened.binding().start();
        }
        return opened;
    }

    PooledSessionBinding newBinding(JmsExceptionTranslator.Action closeSession) {
        return new PooledSessionBinding(source, request, closeSession);
    }

    synchronized void onSessionClosed() {
        session = null;
    }

    /** Binds later sessions to the physical connection that owns a temporary destination. */
    synchronized void retain(PhysicalConnection owner) {
        if (temporaries == null && !isClosed) {
            temporaries = source.pin(owner, this);
        }
    }

    private synchronized void releaseTemporaries() {
        if (temporaries != null) {
            temporaries.release();
            temporaries = null;
        }
    }

    @Override
    public XASession createXASession() throws JMSException {
        return open(domain, Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public XAQueueSession createXAQueueSession() throws JMSException {
        return open(SessionMessagingDomain.QUEUES, Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public XATopicSession createXATopicSession() throws JMSException {
        return open(SessionMessagingDomain.TOPICS, Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public Session createSession(boolean isTransacted, int mode) throws JMSException {
        return open(domain, SessionModePolicy.modeOf(isTransacted, mode));
    }

    @Override
    public Session createSession(int mode) throws JMSException {
        return open(domain, mode);
    }

    @Override
    public Session createSession() throws JMSException {
        return open(domain, Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public QueueSession createQueueSession(boolean isTransacted, int mode) throws JMSException {
        return open(SessionMessagingDomain.QUEUES, SessionModePolicy.modeOf(isTransacted, mode));
    }

    @Override
    public TopicSession createTopicSession(boolean isTransacted, int mode) throws JMSException {
        return open(SessionMessagingDomain.TOPICS, SessionModePolicy.modeOf(isTransacted, mode));
    }

    @Override
    public synchronized void start() throws JMSException {
        checkOpen();
        isStarted = true;
        if (session != null) {
            session.binding().start();
        }
    }

    @Override
    public void stop() throws JMSException {
        throw JmsExceptionTranslator.forbidden("Connection.stop");
    }

    @Override
    public void close() throws JMSException {
        PooledSessionHandle open;
        synchronized (this) {
            isClosed = true;
            open = session;
        }
        if (open != null) {
            open.close();
        }
        releaseTemporaries();
    }

    @Override
    public synchronized String getClientID() throws JMSException {
        checkOpen();
        return clientId;
    }

    @Override
    public void setClientID(String clientId) throws JMSException {
        throw JmsExceptionTranslator.forbidden("Connection.setClientID");
    }

    @Override
    public synchronized ConnectionMetaData getMetaData() throws JMSException {
        checkOpen();
        if (session != null) {
            return JmsExceptionTranslator.get(() -> session.context().getMetaData());
        }
        PooledSessionHandle asked = open(domain, Session.AUTO_ACKNOWLEDGE);
        try {
            return JmsExceptionTranslator.get(() -> asked.context().getMetaData());
        } finally {
            asked.close();
        }
    }

    @Override
    public synchronized ExceptionListener getExceptionListener() throws JMSException {
        checkOpen();
        return null;
    }

    @Override
    public void setExceptionListener(ExceptionListener listener) throws JMSException {
        throw JmsExceptionTranslator.forbidden("Connection.setExceptionListener");
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Destination destination, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        throw JmsExceptionTranslator.forbidden("createConnectionConsumer");
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Queue queue, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        throw JmsExceptionTranslator.forbidden("createConnectionConsumer");
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Topic topic, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        throw JmsExceptionTranslator.forbidden("createConnectionConsumer");
    }

    @Override
    public ConnectionConsumer createSharedConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        throw JmsExceptionTranslator.forbidden("createSharedConnectionConsumer");
    }

    @Override
    public ConnectionConsumer createDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        throw JmsExceptionTranslator.forbidden("createDurableConnectionConsumer");
    }

    @Override
    public ConnectionConsumer createSharedDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int maxMessages) throws JMSException {
        throw JmsExceptionTranslator.forbidden("createSharedDurableConnectionConsumer");
    }
}
