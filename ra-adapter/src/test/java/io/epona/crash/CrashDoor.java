package io.epona.crash;

import jakarta.resource.Referenceable;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionManager;
import java.io.Serializable;
import java.util.concurrent.Callable;
import javax.naming.Reference;

/**
 * The connection factory that an application looks up to enlist the crash resource. It is used through JDK interfaces,
 * so the application needs no class of the adapter.
 */
public final class CrashDoor implements Callable<AutoCloseable>, Referenceable, Serializable {
    private static final long serialVersionUID = 1L;

    private final CrashConnectionFactory factory;
    private final transient ConnectionManager connections;
    private Reference reference;

    CrashDoor(CrashConnectionFactory factory, ConnectionManager connections) {
        this.factory = factory;
        this.connections = connections;
    }

    @Override
    public AutoCloseable call() throws ResourceException {
        return (AutoCloseable) connections.allocateConnection(factory, null);
    }

    @Override
    public void setReference(Reference newReference) {
        reference = newReference;
    }

    @Override
    public Reference getReference() {
        return reference;
    }
}
