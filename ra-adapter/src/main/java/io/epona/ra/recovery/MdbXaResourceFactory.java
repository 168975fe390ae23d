package io.epona.ra.recovery;

import io.epona.ra.config.ConnectionParameters;
import jakarta.resource.spi.ConnectionManager;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAResource;

/**
 * Wraps the XA resources of message-driven beans for the transaction manager. In WildFly the wrapper carries the JNDI
 * name of a connection factory, which recovery needs. Thread-safe.
 */
public final class MdbXaResourceFactory {
    /** Keyed by connection URI. */
    private final Map<String, ConnectionManager> pools = new ConcurrentHashMap<>();

    private final XaDecisionRetrier retrier;

    public MdbXaResourceFactory(XaDecisionRetrier retrier) {
        this.retrier = retrier;
    }

    /**
     * Registers the pool of a connection factory. The first for a URI counts, so that adding a factory does not affect
     * recovery.
     */
    public void addPool(ConnectionParameters parameters, ConnectionManager pool) {
        pools.putIfAbsent(parameters.url(), pool);
    }

    /**
     * Returns the wrapping function for sessions that connect to the given broker outside the pool.
     *
     * @param server the server's class loader
     */
    public UnaryOperator<XAResource> wrapperFor(ConnectionParameters parameters, ClassLoader server) {
        Class<?> type = WildFlyBridgeClassLoader.namedResource(server);
        if (type == null) {
            return resource -> retrier.watch(resource, parameters);
        }
        Supplier<String> name = () -> nameOf(pools.get(parameters.url()));
        return resource -> {
            try {
                return (XAResource) type.getConstructors()[0].newInstance(retrier.watch(resource, parameters), name);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("XA resource wrapper cannot be created: class=" + type, e);
            }
        };
    }

    /** The pool's JNDI name, or null. The method is specific to WildFly; the specification has no equivalent. */
    private static String nameOf(ConnectionManager pool) {
        try {
            return pool == null
                    ? null
                    : (String) pool.getClass().getMethod("getJndiName").invoke(pool);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
