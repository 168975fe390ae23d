package org.example;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaXAConnectionFactory;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAJMSContext;
import jakarta.transaction.TransactionManager;
import java.util.Optional;
import javax.transaction.xa.XAResource;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.tm.XAResourceRecoveryRegistry;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;

/** Provides a pooled connection factory whose sessions join the current transaction. */
@ApplicationScoped
public class Messaging {
    private final JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();
    private EponaBroker embedded;
    private XAJMSContext recoveryContext;

    /** Created at startup, because XA recovery knows of the broker only from then on. */
    @Produces
    @Startup
    @ApplicationScoped
    ConnectionFactory connectionFactory(
            TransactionManager transactions,
            XAResourceRecoveryRegistry recovery,
            @ConfigProperty(name = "epona.url") Optional<String> url,
            @ConfigProperty(name = "epona.user") Optional<String> user,
            @ConfigProperty(name = "epona.password") Optional<String> password)
            throws Exception {
        if (url.isEmpty()) {
            embedded = EponaBroker.builder().inMemory().port(0).start();
        }
        EponaXAConnectionFactory factory = url.isEmpty()
                ? new EponaXAConnectionFactory(embedded.uri())
                : new EponaXAConnectionFactory(url.get(), user.orElse(null), password.orElse(null));
        recovery.addXAResourceRecovery(() -> new XAResource[] {openForRecovery(factory)});
        pool.setConnectionFactory(factory);
        pool.setTransactionManager(transactions);
        return pool;
    }

    /** Each recovery scan gets a new connection. If the broker is down, this throws, and the next scan tries again. */
    private synchronized XAResource openForRecovery(EponaXAConnectionFactory factory) {
        closeRecoveryContext();
        recoveryContext = factory.createXAContext();
        return recoveryContext.getXAResource();
    }

    private synchronized void closeRecoveryContext() {
        if (recoveryContext != null) {
            recoveryContext.close();
            recoveryContext = null;
        }
    }

    void close(@Disposes ConnectionFactory factory) {
        pool.stop();
        closeRecoveryContext();
        if (embedded != null) {
            embedded.close();
        }
    }
}
