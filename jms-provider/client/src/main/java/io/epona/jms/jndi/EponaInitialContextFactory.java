package io.epona.jms.jndi;

import java.util.Hashtable;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;

/**
 * Creates initial contexts from properties: {@code connectionFactory.<name>=<URI>}, {@code
 * xaConnectionFactory.<name>=<URI>}, {@code queue.<name>=<queue>} and {@code topic.<name>=<topic>}. The environment's
 * security principal and credentials become the factories' default user. Stateless and thread-safe.
 */
public final class EponaInitialContextFactory implements InitialContextFactory {
    /** For JNDI, which calls it by reflection. */
    public EponaInitialContextFactory() {}

    /**
     * Creates a read-only context with the environment's bindings.
     *
     * @throws javax.naming.ConfigurationException naming the invalid property
     */
    @Override
    public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
        return new ReadOnlyJndiContext(JndiBindings.of(environment), environment);
    }
}
