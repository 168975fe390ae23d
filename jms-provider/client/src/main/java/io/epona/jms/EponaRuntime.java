package io.epona.jms;

import io.epona.jms.facade.ConnectionGroup;
import io.epona.jms.link.RejectedLogins;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.session.ClientPlatform;
import jakarta.jms.JMSException;

/**
 * The resources that connections share: the event loop thread, the listener threads and the registry of XA branches.
 * They exist while a connection is open. By default all factories share one runtime per process. If Epona is on the
 * JVM's own class path, the event loop of that runtime outlives the last connection by a tenth of a second.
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
    private final ConnectionGroup connections;
    private final RejectedLogins rejections;

    /** Creates a separate runtime. */
    public EponaRuntime() {
        this(new SharedClientResources(ClientPlatform.SYSTEM));
    }

    EponaRuntime(SharedClientResources client) {
        this.connections = new ConnectionGroup(client);
        this.rejections = client.rejections();
    }

    RejectedLogins rejections() {
        return rejections;
    }

    ConnectionGroup connections() {
        return connections;
    }

    /**
     * Closes all connections of this runtime, one after the other, and rejects new ones. Blocks like {@link
     * jakarta.jms.Connection#close}.
     *
     * @throws JMSException if a connection did not close cleanly; all are closed regardless
     */
    @Override
    public void close() throws JMSException {
        connections.close();
    }
}
