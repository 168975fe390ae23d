package org.example;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.jms.ConnectionFactory;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Provides the application's connection factory. */
@ApplicationScoped
public class Messaging {
    private EponaBroker embedded;

    @Produces
    @ApplicationScoped
    ConnectionFactory connectionFactory(
            @ConfigProperty(name = "epona.url") Optional<String> url,
            @ConfigProperty(name = "epona.user") Optional<String> user,
            @ConfigProperty(name = "epona.password") Optional<String> password)
            throws Exception {
        if (url.isEmpty()) {
            embedded = EponaBroker.builder().inMemory().port(0).start();
            return new EponaConnectionFactory(embedded.uri());
        }
        return new EponaConnectionFactory(url.get(), user.orElse(null), password.orElse(null));
    }

    void close(@Disposes ConnectionFactory factory) {
        if (embedded != null) {
            embedded.close();
        }
    }
}
