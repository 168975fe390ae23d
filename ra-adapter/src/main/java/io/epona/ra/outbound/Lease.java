package io.epona.ra.outbound;

import jakarta.jms.JMSException;

/**
 * The connection handle of Jakarta Connectors: one use of a managed connection, which ends when it is released or the
 * server takes the connection back. Applications never see it. Thread-safe.
 *
 * <p>The class is not final, because TomEE wraps each handle in a generated subclass that forwards only public methods.
 */
public class Lease implements AutoCloseable {
    private volatile EponaManagedConnection connection;
    private volatile JmsExceptionTranslator.Action closeSession = this::release;

    /** Only kept reachable: TomEE destroys a connection as leaked once its wrapper is garbage-collected. */
    private volatile Lease wrapper;

    Lease(EponaManagedConnection connection) {
        this.connection = connection;
    }

    /** Returns the lease itself, also if it is called on the server's wrapper, which is the argument. */
    public Lease unwrap(Lease allocated) {
        wrapper = allocated;
        return this;
    }

    /** Null once the lease has ended. */
    EponaManagedConnection connection() {
        return connection;
    }

    /** @param other null to end the lease */
    void moveTo(EponaManagedConnection other) {
        connection = other;
    }

    void onClose(JmsExceptionTranslator.Action newCloseSession) {
        closeSession = newCloseSession;
    }

    /** Returns the connection to the server. Idempotent. */
    void release() {
        EponaManagedConnection current = connection;
        connection = null;
        if (current != null) {
            current.release(this);
        }
    }

    /** Closes the application's session. Servers call this by reflection on handles that an application has leaked. */
    @Override
    public void close() throws JMSException {
        closeSession.run();
    }
}
