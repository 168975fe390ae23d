package io.epona.ra.outbound;

import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionEvent;
import jakarta.resource.spi.ConnectionEventListener;
import jakarta.resource.spi.ConnectionManager;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.ManagedConnectionFactory;

/** The default connection manager, outside a server: no pool and no enlistment, one connection for each session. */
public final class UnpooledConnectionAllocator implements ConnectionManager {
    private static final long serialVersionUID = 1L;

    @Override
    public Object allocateConnection(ManagedConnectionFactory factory, ConnectionRequestInfo request)
            throws ResourceException {
        EponaManagedConnection connection = (EponaManagedConnection) factory.createManagedConnection(null, request);
        connection.addConnectionEventListener(new SingleUse(connection));
        return connection.getConnection(null, request);
    }

    /** Destroys a connection after its one use. */
    private record SingleUse(EponaManagedConnection connection) implements ConnectionEventListener {
        @Override
        public void connectionClosed(ConnectionEvent event) {
            connection.destroy();
        }

        /** The session fails on its next call, and its close destroys the connection. */
        @Override
        public void connectionErrorOccurred(ConnectionEvent event) {}

        @Override
        public void localTransactionStarted(ConnectionEvent event) {}

        @Override
        public void localTransactionCommitted(ConnectionEvent event) {}

        @Override
        public void localTransactionRolledback(ConnectionEvent event) {}
    }
}
