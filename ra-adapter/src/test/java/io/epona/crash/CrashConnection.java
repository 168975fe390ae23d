package io.epona.crash;

import jakarta.resource.NotSupportedException;
import jakarta.resource.spi.ConnectionEvent;
import jakarta.resource.spi.ConnectionEventListener;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.ManagedConnectionMetaData;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.security.auth.Subject;
import javax.transaction.xa.XAResource;

/** A managed connection that only takes part in transactions. */
public final class CrashConnection implements ManagedConnection {
    private final XAResource resource = new CrashResource();
    private final List<ConnectionEventListener> listeners = new CopyOnWriteArrayList<>();

    /** The application's connection handle. */
    public final class Handle implements AutoCloseable {
        @Override
        public void close() {
            ConnectionEvent event = new ConnectionEvent(CrashConnection.this, ConnectionEvent.CONNECTION_CLOSED);
            event.setConnectionHandle(this);
            listeners.forEach(listener -> listener.connectionClosed(event));
        }
    }

    /** The connection's metadata. */
    private record Product() implements ManagedConnectionMetaData {
        @Override
        public String getEISProductName() {
            return "crash";
        }

        @Override
        public String getEISProductVersion() {
            return "1";
        }

        @Override
        public int getMaxConnections() {
            return 0;
        }

        @Override
        public String getUserName() {
            return "any";
        }
    }

    @Override
    public Object getConnection(Subject subject, ConnectionRequestInfo request) {
        return new Handle();
    }

    @Override
    public void associateConnection(Object connection) throws NotSupportedException {
        throw new NotSupportedException("handles cannot be reassociated");
    }

    @Override
    public XAResource getXAResource() {
        return resource;
    }

    @Override
    public LocalTransaction getLocalTransaction() throws NotSupportedException {
        throw new NotSupportedException("only distributed transactions have two phases");
    }

    @Override
    public ManagedConnectionMetaData getMetaData() {
        return new Product();
    }

    @Override
    public void addConnectionEventListener(ConnectionEventListener listener) {
        listeners.add(listener);
    }

    @Override
    public void removeConnectionEventListener(ConnectionEventListener listener) {
        listeners.remove(listener);
    }

    @Override
    public void cleanup() {
        // A handle has no state.
    }

    @Override
    public void destroy() {
        // Nothing is open.
    }

    @Override
    public void setLogWriter(PrintWriter writer) {
        // Nothing is logged.
    }

    @Override
    public PrintWriter getLogWriter() {
        return null;
    }
}
