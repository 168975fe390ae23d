package io.epona.bridge.provider;

import io.epona.logging.AsyncLogger;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import javax.transaction.xa.XAResource;

/** A started connection with one transacted or XA session. One thread at a time. */
public final class ProviderSession implements AutoCloseable {
    private static final AsyncLogger LOG = AsyncLogger.of(ProviderSession.class);

    private final Connection connection;
    private final AutoCloseable owner;
    private Session session;
    private XAResource resource;
    private volatile JMSException failure;

    private ProviderSession(Connection connection, AutoCloseable owner) {
        this.connection = connection;
        this.owner = owner;
    }

    /**
     * @param owner closes the connection, also if this method fails
     * @param clientId null for none
     */
    static ProviderSession open(Connection connection, AutoCloseable owner, boolean isXa, String clientId)
            throws JMSException {
        ProviderSession opened = new ProviderSession(connection, owner);
        try {
            opened.start(isXa, clientId);
            return opened;
        } catch (JMSException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void start(boolean isXa, String clientId) throws JMSException {
        if (clientId != null) {
            connection.setClientID(clientId);
        }
        connection.setExceptionListener(e -> failure = e);
        if (isXa) {
            XASession xa = ((XAConnection) connection).createXASession();
            session = xa;
            resource = xa.getXAResource();
        } else {
            session = connection.createSession(true, Session.SESSION_TRANSACTED);
        }
        connection.start();
    }

    public Session session() {
        return session;
    }

    /** Null for a transacted session. */
    public XAResource resource() {
        return resource;
    }

    /** Throws the failure that the client has reported, after which some clients merely receive nothing. */
    public void checkConnected() throws JMSException {
        if (failure != null) {
            throw failure;
        }
    }

    /** Rolls back all work that is not prepared, but see {@link Provider#keepsOpenBranchOnClose}. */
    @Override
    public void close() {
        try {
            owner.close();
        } catch (Exception e) {
            LOG.debug("connection did not close cleanly: cause={}", e.toString());
        }
    }
}
