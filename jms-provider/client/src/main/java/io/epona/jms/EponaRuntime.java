package io.epona.jms;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.listener.ListenerThreadPool;
import io.epona.jms.migration.ForeignSyntaxCheck;
import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The resources that connections share: the event loop thread, the listener threads and the registry of XA branches.
 * They exist while a connection is open. By default all factories share one runtime per process.
 *
 * <p>An application that may be undeployed with connections still open creates its own runtime, passes it to its
 * factories, and closes it on shutdown. Then no thread, socket or class loader leaks, even if it forgot to close a
 * connection. Connections that join the same XA branch must share a runtime.
 * <pre>{@code
 * EponaRuntime runtime = new EponaRuntime();
 * ConnectionFactory factory = new EponaConnectionFactory("epona://localhost").with(runtime);
 * …
 * runtime.close();
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class EponaRuntime implements AutoCloseable {
    /** The default runtime of all factories. */
    static final EponaRuntime SHARED = new EponaRuntime(SharedClientResources.SHARED);

    private final SharedClientResources client;
    private final ListenerThreadPool threads;
    private final Set<EponaConnection> connections = new LinkedHashSet<>();
    private final Set<String> foreignSyntaxWarnings = ConcurrentHashMap.newKeySet();
    private boolean isClosed;

    /** Creates a separate runtime. */
    public EponaRuntime() {
        this(new SharedClientResources(ClientPlatform.SYSTEM));
    }

    EponaRuntime(SharedClientResources client) {
        this.client = client;
        this.threads = new ListenerThreadPool(client.platform());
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

    /**
     * Closes all connections of this runtime, one after the other, and rejects new ones. Blocks like {@link
     * jakarta.jms.Connection#close}.
     *
     * @throws JMSException if a connection did not close cleanly; all are closed regardless
     */
    @Override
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
