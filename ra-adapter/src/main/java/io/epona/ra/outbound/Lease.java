package io.epona.ra.outbound;

import jakarta.jms.JMSException;

/**
 * The connection handle of Jakarta Connectors: one use of a managed connection, which ends when it is released or the server
 * takes the connection back. Applications never see it. Thread-safe.
 */
public final class Lease implements AutoCloseable {
    private volatile EponaManagedConnection connection;
    private volatile JmsExceptionTranslator.Action closeSession = this::release;

    Lease(EponaManagedConnection connection) {
        this.connection = connection;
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
