package io.epona.ra.outbound;

import io.epona.logging.AsyncLogger;
import io.epona.ra.config.GlassFishFamily;
import jakarta.jms.JMSException;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionManager;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.ManagedConnectionFactory;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.function.Supplier;

/** Gives the sessions of one connection factory access to the server's pool and current transaction. Thread-safe. */
public final class PooledConnectionSource {
    private static final AsyncLogger LOG = AsyncLogger.of(PooledConnectionSource.class);

    private final ManagedConnectionFactory factory;
    private final ConnectionManager pool;
    private final Supplier<TransactionSynchronizationRegistry> transactions;
    private final SessionModePolicy modes;
    private final ReferenceQueue<Object> leaks = new ReferenceQueue<>();

    /** @param transactions supplies null where there is no transaction manager */
    public PooledConnectionSource(
            ManagedConnectionFactory factory,
            ConnectionManager pool,
            Supplier<TransactionSynchronizationRegistry> transactions,
            boolean honorsSessionMode) {
        this.modes = new SessionModePolicy(honorsSessionMode, !(pool instanceof UnpooledConnectionAllocator));
        this.factory = factory;
        this.pool = pool;
        this.transactions = transactions;
    }

    /** Blocks until the pool has a connection, which the server enlists in the calling thread's transaction. */
    Lease allocate(ConnectionRequestInfo request) throws JMSException {
        for (Reference<?> leak = leaks.poll(); leak != null; leak = leaks.poll()) {
            LOG.warn("releasing consumers or temporary destinations of a JMS connection that was never closed");
            ((PhysicalConnection.Pin) leak).release();
        }
        try {
            Lease handle = (Lease) pool.allocateConnection(factory, request);
            return handle.unwrap(handle);
        } catch (ResourceException e) {
            throw JmsExceptionTranslator.unwrapped(e);
        }
    }

    /**
     * Runs a cleanup when the calling thread completes its transaction, in the servers that need it. GlassFish and
     * Payara stop an application's CDI container before its beans, and then do not close the injected contexts of the
     * transactions in progress. A completion by another thread is ignored, since the application may still be using the
     * connection.
     */
    void guardAgainstLeak(Runnable cleanup) {
        TransactionSynchronizationRegistry registry = transactions.get();
        if (registry == null || !GlassFishFamily.owns(pool)) {
            return;
        }
        Thread owner = Thread.currentThread();
        try {
            registry.registerInterposedSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {
                    // The application may still send.
                }

                @Override
                public void afterCompletion(int status) {
                    if (Thread.currentThread() == owner) {
                        cleanup.run();
                    }
                }
            });
        } catch (IllegalStateException e) {
            LOG.debug("transaction is already completing: cause={}", e.getMessage());
        }
    }

    /** Throws if the broker rejects the user. */
    public void authenticate(ConnectionRequestInfo request) throws JMSException {
        allocate(request).release();
    }

    PhysicalConnection.Pin pin(PhysicalConnection connection, Object owner) {
        return connection.pin(owner, leaks);
    }

    SessionModePolicy modes() {
        return modes;
    }

    /** Identifies the calling thread's transaction; null if it has none. */
    Object transactionKey() {
        TransactionSynchronizationRegistry registry = transactions.get();
        return registry == null ? null : registry.getTransactionKey();
    }

    /** The {@link Status} of the calling thread's transaction. */
    int transactionStatus() {
        TransactionSynchronizationRegistry registry = transactions.get();
        return registry == null ? Status.STATUS_NO_TRANSACTION : registry.getTransactionStatus();
    }
}
