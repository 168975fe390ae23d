package org.example;

import io.epona.broker.EponaBroker;
import io.quarkiverse.messaginghub.pooled.jms.PooledJmsWrapper;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.jms.ConnectionFactory;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Provides a pooled connection factory whose sessions join the current transaction. */
@ApplicationScoped
public class Messaging {
    private EponaBroker embedded;

    /** Created at startup, because XA recovery knows of the broker only from then on. */
    @Produces
    @Startup
    @ApplicationScoped
    ConnectionFactory connectionFactory(PooledJmsWrapper pool, @ConfigProperty(name = "epona.url") Optional<String> url)
            throws Exception {
        if (url.isEmpty()) {
            embedded = EponaBroker.builder().inMemory().port(0).start();
        }
        return pool.wrapConnectionFactory(new DualConnectionFactory(url.orElseGet(() -> embedded.uri())));
    }

    void close(@Disposes ConnectionFactory factory, PooledJmsWrapper pool) {
        pool.clearAll();
        if (embedded != null) {
            embedded.close();
        }
    }
}
