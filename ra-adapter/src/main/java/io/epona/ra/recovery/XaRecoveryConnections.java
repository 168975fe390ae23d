package io.epona.ra.recovery;

import io.epona.jms.EponaRuntime;
import io.epona.jms.PoolableXAContext;
import io.epona.ra.config.ConnectionParameters;
import jakarta.jms.JMSRuntimeException;
import java.util.HashMap;
import java.util.Map;
import javax.transaction.xa.XAResource;

/**
 * The connections on which a server recovers in-doubt transactions. The server requests them on every recovery pass and
 * never releases them, so one is cached for each broker and user until the adapter stops. Thread-safe.
 */
public final class XaRecoveryConnections {
    private final EponaRuntime runtime;
    private final Map<ConnectionParameters, RecoveryConnection> connections = new HashMap<>();

    /** @param resource the same object in every pass, because servers use it as the key of their earlier scans */
    private record RecoveryConnection(PoolableXAContext context, XAResource resource) {}

    public XaRecoveryConnections(EponaRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Connects unless a working connection is cached.
     *
     * @throws JMSRuntimeException if the broker is unreachable or rejects the user
     */
    public synchronized XAResource resource(ConnectionParameters parameters) {
        RecoveryConnection connection = connections.get(parameters);
        if (connection == null || connection.context().hasFailed()) {
            close(connections.remove(parameters));
            PoolableXAContext context =
                    parameters.withConnectionName("recovery").xaFactory(runtime).createXAContext();
            connection = new RecoveryConnection(context, new MdbXaResource(context.getXAResource()));
            connections.put(parameters, connection);
        }
        return connection.resource();
    }

    public synchronized void close() {
        connections.values().forEach(XaRecoveryConnections::close);
        connections.clear();
    }

    private static void close(RecoveryConnection connection) {
        try {
            if (connection != null) {
                connection.context().close();
            }
        } catch (JMSRuntimeException e) {
            // The connection has already failed.
        }
    }
}
