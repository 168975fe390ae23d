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
    private final Map<ConnectionParameters, PoolableXAContext> contexts = new HashMap<>();

    public XaRecoveryConnections(EponaRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Connects unless a working connection is cached.
     *
     * @throws JMSRuntimeException if the broker is unreachable or rejects the user
     */
    public synchronized XAResource resource(ConnectionParameters account) {
        PoolableXAContext context = contexts.get(account);
        if (context == null || context.hasFailed()) {
            close(contexts.remove(account));
            context = account.withConnectionName("recovery").xaFactory(runtime).createXAContext();
            contexts.put(account, context);
        }
        return context.getXAResource();
    }

    public synchronized void close() {
        contexts.values().forEach(XaRecoveryConnections::close);
        contexts.clear();
    }

    private static void close(PoolableXAContext context) {
        try {
            if (context != null) {
                context.close();
            }
        } catch (JMSRuntimeException e) {
            // The connection has already failed.
        }
    }
}
