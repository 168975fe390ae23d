package io.epona.ra;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import jakarta.resource.spi.BootstrapContext;
import jakarta.resource.spi.TransactionSupport.TransactionSupportLevel;
import jakarta.resource.spi.XATerminator;
import jakarta.resource.spi.work.WorkContext;
import jakarta.resource.spi.work.WorkManager;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import org.jboss.jca.common.api.metadata.common.FlushStrategy;
import org.jboss.jca.core.api.connectionmanager.pool.PoolConfiguration;
import org.jboss.jca.core.connectionmanager.ConnectionManagerFactory;
import org.jboss.jca.core.connectionmanager.TxConnectionManager;
import org.jboss.jca.core.connectionmanager.ccm.CachedConnectionManagerImpl;
import org.jboss.jca.core.connectionmanager.pool.api.Pool;
import org.jboss.jca.core.connectionmanager.pool.api.PoolFactory;
import org.jboss.jca.core.connectionmanager.pool.api.PoolStrategy;
import org.jboss.jca.core.connectionmanager.pool.mcp.ManagedConnectionPoolFactory;
import org.jboss.jca.core.spi.transaction.TransactionIntegration;
import org.jboss.jca.core.tx.jbossts.TransactionIntegrationImpl;

/** The parts of a Jakarta EE server that an adapter sees: a transaction manager and connection pools. */
final class FakeApplicationServer implements BootstrapContext, AutoCloseable {
    private final TransactionManager transactions = narayana();
    private final TransactionSynchronizationRegistry registry = new TransactionSynchronizationRegistryImple();
    private final EponaResourceAdapter adapter;
    private final List<Pool> pools = new ArrayList<>();

    private FakeApplicationServer(EponaResourceAdapter adapter) {
        this.adapter = adapter;
    }

    /** Starts an adapter whose default broker is the given one. */
    static FakeApplicationServer start(String url) {
        EponaResourceAdapter adapter = new EponaResourceAdapter();
        adapter.setUrl(url);
        FakeApplicationServer server = new FakeApplicationServer(adapter);
        adapter.start(server);
        return server;
    }

    /** Uses an in-memory transaction log, which recovery passes can list. */
    private static TransactionManager narayana() {
        for (String name : new String[] {null, "communicationStore", "stateStore"}) {
            ObjectStoreEnvironmentBean store = BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, name);
            store.setObjectStoreType(VolatileStore.class.getName());
            store.setVolatileStoreSupportAllObjUids(true);
        }
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    EponaResourceAdapter adapter() {
        return adapter;
    }

    TransactionManager transactions() {
        return transactions;
    }

    /** The number of XA branches in the calling thread's transaction. */
    int branches() {
        return TransactionImple.getTransaction().getResources().size();
    }

    EponaManagedConnectionFactory newFactory() throws Exception {
        EponaManagedConnectionFactory factory = new EponaManagedConnectionFactory();
        factory.setResourceAdapter(adapter);
        return factory;
    }

    /** Creates a pool, and returns the connection factory that an application would look up. */
    ServerConnectionFactory pool(EponaManagedConnectionFactory factory, TransactionSupportLevel level)
            throws Exception {
        return pool(factory, level, 1);
    }

    ServerConnectionFactory pool(int size) throws Exception {
        return pool(newFactory(), TransactionSupportLevel.XATransaction, size);
    }

    private ServerConnectionFactory pool(EponaManagedConnectionFactory factory, TransactionSupportLevel level, int size)
            throws Exception {
        PoolConfiguration configuration = new PoolConfiguration();
        configuration.setMaxSize(size);
        configuration.setBlockingTimeout(5_000);
        Pool pool = new PoolFactory()
                .create(
                        PoolStrategy.ONE_POOL,
                        factory,
                        configuration,
                        false,
                        true,
                        ManagedConnectionPoolFactory.DEFAULT_IMPLEMENTATION);
        TransactionIntegration integration = new TransactionIntegrationImpl(transactions, registry, null, null, null);
        TxConnectionManager connections = new ConnectionManagerFactory()
                .createTransactional(
                        level,
                        pool,
                        null,
                        null,
                        false,
                        new CachedConnectionManagerImpl(integration),
                        true,
                        true,
                        false,
                        // tracking=false, as in the guide
                        false,
                        null,
                        FlushStrategy.FAILING_CONNECTION_ONLY,
                        0,
                        0L,
                        integration,
                        false,
                        0,
                        null,
                        true,
                        false);
        connections.setJndiName("java:/jms/cf");
        pool.setName("cf");
        pools.add(pool);
        return (ServerConnectionFactory) factory.createConnectionFactory(connections);
    }

    ServerConnectionFactory pool() throws Exception {
        return pool(newFactory(), TransactionSupportLevel.XATransaction);
    }

    @Override
    public WorkManager getWorkManager() {
        throw new UnsupportedOperationException("its threads would hold class loaders");
    }

    @Override
    public XATerminator getXATerminator() {
        return null;
    }

    @Override
    public Timer createTimer() {
        throw new UnsupportedOperationException("an adapter needs none");
    }

    @Override
    public boolean isContextSupported(Class<? extends WorkContext> type) {
        return false;
    }

    @Override
    public TransactionSynchronizationRegistry getTransactionSynchronizationRegistry() {
        return registry;
    }

    @Override
    public void close() {
        pools.forEach(Pool::shutdown);
        adapter.stop();
    }
}
