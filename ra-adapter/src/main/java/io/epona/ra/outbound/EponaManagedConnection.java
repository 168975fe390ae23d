package io.epona.ra.outbound;

import io.epona.jms.PoolableXAContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionEvent;
import jakarta.resource.spi.ConnectionEventListener;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.ManagedConnectionMetaData;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.security.auth.Subject;
import javax.transaction.xa.XAResource;

/**
 * The managed connection that a server pools: a connection with one session, which takes part in transactions and
 * otherwise sends and acknowledges immediately. Applications use it through a {@link Lease}.
 *
 * <p>The server gives it to one thread at a time; failures are reported on a client thread.
 */
public final class EponaManagedConnection implements ManagedConnection {
    private final Object account;
    private final ManagedConnectionMetaData metaData;
    private final List<ConnectionEventListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isFailed = new AtomicBoolean();
    private final ManagedConnectionXaResource xaResource;
    private final LocalTransaction local;

    /**
     * Connects. Blocks for the connect timeout at most, for each host.
     *
     * @param account equal for connections that are interchangeable
     * @param wrapper is applied to the XA resource of each physical connection
     * @throws JMSRuntimeException as the connector does
     */
    public EponaManagedConnection(
            Object account,
            ManagedConnectionMetaData metaData,
            Supplier<PoolableXAContext> connector,
            UnaryOperator<XAResource> wrapper) {
        this.account = account;
        this.metaData = metaData;
        this.xaResource =
                new ManagedConnectionXaResource(() -> new PhysicalConnection(connector.get(), wrapper, this::fail));
        this.local = new OnePhaseLocalTransaction(xaResource);
    }

    /** The server is notified only if the connection is in use; an idle one is no longer matched. */
    private void fail(JMSException cause) {
        if (isFailed.compareAndSet(false, true) && !leases.isEmpty()) {
            ConnectionEvent event = new ConnectionEvent(this, ConnectionEvent.CONNECTION_ERROR_OCCURRED, cause);
            listeners.forEach(listener -> listener.connectionErrorOccurred(event));
        }
    }

    /** Whether the pool can use this connection for that account. */
    public boolean isFor(Object wanted) {
        return account.equals(wanted) && !hasFailed();
    }

    /** Whether the connection has failed permanently. Does not block. */
    public boolean hasFailed() {
        return isFailed.get() || xaResource.own().hasFailed();
    }

    ManagedConnectionXaResource xaResource() {
        return xaResource;
    }

    void release(Lease lease) {
        if (leases.remove(lease)) {
            ConnectionEvent event = new ConnectionEvent(this, ConnectionEvent.CONNECTION_CLOSED);
            event.setConnectionHandle(lease);
            listeners.forEach(listener -> listener.connectionClosed(event));
        }
    }

    @Override
    public Object getConnection(Subject subject, ConnectionRequestInfo request) throws ResourceException {
        try {
            xaResource.checkOut();
        } catch (JMSRuntimeException e) {
            throw new ResourceException("no connection: " + account + " cause=" + e.getMessage(), e);
        }
        Lease lease = new Lease(this);
        leases.add(lease);
        return lease;
    }

    @Override
    public void associateConnection(Object connection) throws ResourceException {
        if (!(connection instanceof Lease handle)) {
            throw new ResourceException("connection is not Epona's: class=" + connection);
        }
        Lease lease = handle.unwrap(handle);
        EponaManagedConnection former = lease.connection();
        if (former != null) {
            former.leases.remove(lease);
        }
        lease.moveTo(this);
        leases.add(lease);
    }

    private void endLeases() {
        leases.forEach(lease -> lease.moveTo(null));
        leases.clear();
    }

    /**
     * Resets all state of the last user. A connection whose branch was never ended fails, so that the pool replaces it.
     */
    @Override
    public void cleanup() {
        endLeases();
        if (!xaResource.reset()) {
            isFailed.set(true);
        }
        xaResource.own().checkIn();
    }

    @Override
    public void destroy() {
        endLeases();
        xaResource.reset();
        xaResource.own().detach();
    }

    @Override
    public XAResource getXAResource() {
        return xaResource;
    }

    @Override
    public LocalTransaction getLocalTransaction() {
        return local;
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
    public ManagedConnectionMetaData getMetaData() {
        return metaData;
    }

    @Override
    public void setLogWriter(PrintWriter writer) {
        // The adapter uses the client's logging.
    }

    @Override
    public PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public String toString() {
        return "EponaManagedConnection{" + account + "}";
    }
}
