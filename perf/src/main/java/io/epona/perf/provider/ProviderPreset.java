package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A built-in description of a JMS provider: its jars, connection factory and broker launch. Stateless. */
public interface ProviderPreset {
    /** The name used on the command line. */
    String name();

    /** A one-line description of the provider and its settings. */
    String description();

    /** The client and broker jars, downloaded if necessary. */
    List<Path> jars() throws ProviderException;

    /** The URL of a broker that was started with this port. */
    String url(int port);

    /** The specification of a connection factory for the URL. */
    ConnectionFactorySpec factory(String url) throws ProviderException;

    /**
     * The name of the XAConnectionFactory class.
     *
     * @throws ProviderException if the provider does not support XA
     */
    default String xaFactoryClass() throws ProviderException {
        throw new ProviderException("provider has no XA: name=" + name());
    }

    /** The number of consecutive ports that the broker needs. */
    default int portCount() {
        return 1;
    }

    /** Whether the harness can start a broker itself. */
    default boolean isStartable() {
        return true;
    }

    /**
     * Returns a preset that starts the broker with these additional settings.
     *
     * @throws ProviderException if the preset does not support settings
     */
    default ProviderPreset with(Map<String, String> settings) throws ProviderException {
        if (settings.isEmpty()) {
            return this;
        }
        throw new ProviderException("provider takes no settings: name=" + name() + " settings=" + settings);
    }

    /**
     * Writes the broker's configuration to {@code directory}, also its data directory, and returns how to start it.
     *
     * @throws ProviderException if the broker must be started manually
     */
    BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException;
}
