package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.listener.ListenerThreadPool;
import io.epona.jms.migration.ForeignSyntaxCheck;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Opens the connections of one runtime, and owns what they share. Thread-safe. */
public final class ConnectionGroup {
    /** The group of the default runtime. */
    public static final ConnectionGroup SHARED = new ConnectionGroup(SharedClientResources.SHARED);

    private final SharedClientResources client;
    private final ListenerThreadPool threads;
    private final Set<EponaConnection> connections = new LinkedHashSet<>();
    private final Set<String> foreignSyntaxWarnings = ConcurrentHashMap.newKeySet();
    private boolean isClosed;

    public ConnectionGroup(SharedClientResources client) {
        this.client = client;
        this.threads = new ListenerThreadPool(client.platform());
    }

    /** Connects to a broker. Blocks for at most the connect timeout per host. */
    public EponaConnection open(BrokerUriAndCredentials target, MessagingDomain domain) throws JMSException {
        EponaConnection connection = new EponaConnection(target, this, domain);
        connection.register();
        return connection;
    }

    /** Like {@link #open}, for XA sessions. */
    public EponaXAConnection openXa(BrokerUriAndCredentials target, MessagingDomain domain) throws JMSException {
        EponaXAConnection connection = new EponaXAConnection(target, this, domain);
        connection.register();
        return connection;
    }

    /** Creates a context that owns a new connection, which is not opened if the mode is invalid. */
    public static JMSContext context(UncheckedJmsCalls.Call<EponaConnection> opening, int sessionMode) {
        EponaContext.requireMode(sessionMode);
        return new EponaContext(new SharedJmsContextConnection(UncheckedJmsCalls.get(opening)), sessionMode);
    }

    SharedClientResources client() {
        return client;
    }

    ListenerThreadPool threads() {
        return threads;
    }

    ForeignSyntaxCheck foreignSyntaxCheck(EponaUri uri) {
        return new ForeignSyntaxCheck(uri, foreignSyntaxWarnings);
    }

    synchronized void add(EponaConnection connection) throws JMSException {
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "the runtime of this factory is closed");
        }
        if (this != SHARED) {
            // The default runtime is never closed, so it would retain connections that an application leaks.
            connections.add(connection);
        }
    }

    synchronized void remove(EponaConnection connection) {
        connections.remove(connection);
    }

    private synchronized List<EponaConnection> end() {
        isClosed = true;
        return List.copyOf(connections);
    }

    /** Closes all connections, and rejects new ones. Throws if one did not close cleanly; all are closed regardless. */
    public void close() throws JMSException {
        JMSException failure = null;
        for (EponaConnection connection : end()) {
            try {
                connection.abandon();
            } catch (JMSException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
