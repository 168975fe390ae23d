package io.epona.perf.provider;

import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A built-in description of a provider: its jars, connection factory or driver, and broker launch. Stateless. */
public interface ProviderPreset {
    /** The name used on the command line. */
    String name();

    /** A one-line description of the provider and its settings. */
    String description();

    /** The durability of a persistent message when the broker confirms it, in a few words. */
    default String durability() {
        return "fsync";
    }

    /** Whether the client is a JMS client. Otherwise {@link #factory} names a {@link BenchmarkDriver}. */
    default boolean isJms() {
        return true;
    }

    /** The options of a workload for which the provider has no equivalent. */
    default List<String> unsupportedOptions(BenchmarkWorkload workload) {
        return isJms() ? List.of() : workload.jmsOnlyOptions();
    }

    /** The URL option without which the client would confirm an asynchronous send before the broker has. */
    default Optional<String> asyncSendOption() {
        return Optional.empty();
    }

    /** The URL option without which the client would learn the broker's own address, and bypass a proxy. */
    default Optional<String> proxyOption() {
        return Optional.empty();
    }

    /** Whether the broker makes its writes durable with asynchronous I/O, instead of calling fsync. */
    default boolean usesAsyncIo() {
        return false;
    }

    /** Returns a preset that starts this {@code rabbitmq-server}, if it starts one. */
    default ProviderPreset withRabbitMq(Path program) {
        return this;
    }

    /**
     * Returns a preset that takes Epona's broker and client from another checkout, which must be built.
     *
     * @throws ProviderException if this is not a preset for Epona
     */
    default ProviderPreset withCheckout(Path checkout) throws ProviderException {
        throw new ProviderException("provider is not a single Epona broker or a cluster: name=" + name());
    }

    /**
     * Returns a preset that starts the broker's JVM with this additional option.
     *
     * @throws ProviderException if the preset does not support that
     */
    default ProviderPreset withJvmOption(String option) throws ProviderException {
        throw new ProviderException("provider takes no JVM options: name=" + name() + " option=" + option);
    }

    /** The client and broker jars, downloaded if necessary. */
    List<Path> jars() throws ProviderException;

    /** The URL of a broker that was started with this port. */
    String url(int port);

    /** The specification of a connection factory for the URL. */
    ConnectionFactorySpec factory(String url) throws ProviderException;

    /** The factory for a broker that was launched in this directory, which may hold its credentials. */
    default ConnectionFactorySpec factory(Path directory, int port) throws ProviderException, IOException {
        return factory(url(port));
    }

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
