package io.epona.perf.provider;

import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.jms.JmsBenchmarkDriver;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The broker under test: either started by the harness or already running. */
public final class BenchmarkTarget implements AutoCloseable {
    private final String name;

    private final ProviderPreset preset;
    private final Map<String, Object> description;
    private final BrokerProcess broker;
    private final Path directory;
    private ConnectionFactorySpec factory;
    private LoopbackProxy network;
    /** Null unless the destinations are to be removed. */
    private BorrowedDestinations borrowed;

    private Consumer<String> warnings;
    private boolean hasEnded;
    private volatile boolean isInterrupted;

    private BenchmarkTarget(
            String name,
            ConnectionFactorySpec factory,
            ProviderPreset preset,
            Map<String, Object> description,
            BrokerProcess broker,
            Path directory) {
        this.name = name;
        this.factory = factory;
        this.preset = preset;
        this.description = description;
        this.broker = broker;
        this.directory = directory;
    }

    /**
     * Starts the preset's broker in a new directory. {@link #close}, or a graceful shutdown of this JVM, stops the
     * broker and deletes the directory.
     *
     * @param parent the parent of the new directory
     */
    public static BenchmarkTarget start(ProviderPreset preset, Path parent) throws ProviderException, IOException {
        return start(preset, parent, 0);
    }

    /**
     * As {@link #start(ProviderPreset, Path)}, and adds a delay to each fsync of the broker.
     *
     * @throws ProviderException if the delay is not 0 and cannot be applied
     */
    public static BenchmarkTarget start(ProviderPreset preset, Path parent, long fsyncDelayUs)
            throws ProviderException, IOException {
        return start(preset, parent, fsyncDelayUs > 0 ? new FsyncDelay() : null, fsyncDelayUs);
    }

    /**
     * As {@link #start(ProviderPreset, Path, long)}, for a caller that counts the fsyncs or changes their delay.
     *
     * @param fsyncs is prepared by this method; null leaves the broker's fsyncs alone
     */
    public static BenchmarkTarget start(ProviderPreset preset, Path parent, FsyncDelay fsyncs, long fsyncDelayUs)
            throws ProviderException, IOException {
        if (fsyncs != null && preset.usesAsyncIo()) {
            throw new ProviderException("an fsync delay does not apply to libaio: provider=" + preset.name());
        }
        Files.createDirectories(parent);
        Path directory = Files.createTempDirectory(parent.toAbsolutePath(), "perf-" + preset.name() + "-");
        BrokerProcess broker = null;
        BenchmarkTarget target = null;
        try {
            broker = BrokerProcess.start(preset, directory, fsyncs == null ? Map.of() : fsyncs.prepare(directory));
            Map<String, Object> description = broker.describe();
            if (fsyncs != null) {
                FsyncDelay.requireLoaded(preset.name(), broker.pid());
                fsyncs.setDelayUs(fsyncDelayUs);
                description.put("addedFsyncUs", fsyncDelayUs);
            }
            target = new BenchmarkTarget(preset.name(), broker.factory(), preset, description, broker, directory);
            Runtime.getRuntime().addShutdownHook(new Thread(target::interrupt, "perf-broker-end"));
            return target;
        } finally {
            if (target == null) {
                if (broker != null) {
                    broker.close();
                }
                delete(directory);
            }
        }
    }

    /** Targets a running broker that matches a preset. */
    public static BenchmarkTarget connect(ProviderPreset preset, ConnectionFactorySpec spec) {
        return connect(preset.name(), preset, spec);
    }

    /** Targets any running broker. */
    public static BenchmarkTarget connect(String name, ConnectionFactorySpec spec) {
        return connect(name, null, spec);
    }

    private static BenchmarkTarget connect(String name, ProviderPreset preset, ConnectionFactorySpec spec) {
        Map<String, Object> description = new LinkedHashMap<>(spec.describe());
        description.put("preset", name);
        if (preset != null) {
            description.put("description", "a running broker, with the client of the preset " + name);
        }
        return new BenchmarkTarget(name, spec, preset, description, null, null);
    }

    /**
     * Gives the destinations of JMS measurements this prefix, and removes them at {@link #close}, or at a graceful
     * shutdown of this JVM.
     *
     * @param leftovers is told if that fails
     */
    public synchronized void borrowDestinations(String prefix, Consumer<String> leftovers) {
        borrowed = new BorrowedDestinations(prefix);
        warnings = leftovers;
        Runtime.getRuntime().addShutdownHook(new Thread(this::interrupt, "perf-destinations-end"));
    }

    /** Whether the user has named this broker, so that the harness knows neither its settings nor its client's. */
    public synchronized boolean isBorrowed() {
        return borrowed != null;
    }

    private void interrupt() {
        isInterrupted = true;
        close();
    }

    /** Whether this JVM is shutting down, which closes the clients and so makes a measurement fail. */
    public boolean isInterrupted() {
        return isInterrupted;
    }

    private synchronized void returnDestinations() {
        if (borrowed != null && !hasEnded) {
            hasEnded = true;
            borrowed.remove(factory, isInterrupted, warnings);
        }
    }

    /** Returns the name to use for a destination; see {@link JmsBenchmarkDriver.DestinationNamer}. */
    public String destinationName(String defaultName, boolean isTopic) {
        return borrowed == null ? defaultName : borrowed.name(defaultName, isTopic);
    }

    private ConnectionSupplier tracked(ConnectionSupplier connections) {
        return borrowed == null ? connections : borrowed.track(connections);
    }

    /** The name used in results. */
    public String name() {
        return name;
    }

    /** Appends {@code name=value} to the URL of all clients that are created from now on. */
    public void addClientOption(String option) throws ProviderException {
        factory = factory.withOption(option);
        description.put("url", factory.url());
    }

    /**
     * Routes all clients that are created from now on through a proxy that adds a delay to each round trip.
     *
     * @throws ProviderException if the client could bypass the proxy
     */
    public synchronized void delayNetwork(long roundTripUs) throws ProviderException, IOException {
        if (factory.hasOtherAddresses() || preset != null && !preset.isJms()) {
            throw new ProviderException("a network delay requires a JMS client with one address and no JNDI lookup:"
                    + " provider=" + name + " url=" + factory.url());
        }
        if (preset != null && preset.proxyOption().isPresent()) {
            addClientOption(preset.proxyOption().get());
        }
        long roundTripNs = TimeUnit.MICROSECONDS.toNanos(roundTripUs);
        network = LoopbackProxy.delaying(factory.address("a network delay"), roundTripNs);
        factory = factory.through(network);
        description.put("addedRoundTripUs", roundTripUs);
    }

    /**
     * Loads the client, and returns a driver that shares no connection factory with any other.
     *
     * @throws ProviderException as {@link #connector(boolean)}
     */
    public BenchmarkDriver driver(BenchmarkWorkload workload) throws ProviderException {
        if (workload.isXa()) {
            return jmsDriver(connector(true));
        }
        Optional<String> option = workload.producerSettings().window() > 0 ? asyncSendOption() : Optional.empty();
        return (option.isPresent() ? factory.withOption(option.get()) : factory)
                .createDriver(connections -> jmsDriver(tracked(connections)));
    }

    /** See {@link ProviderPreset#asyncSendOption}. */
    public Optional<String> asyncSendOption() {
        return preset == null ? Optional.empty() : preset.asyncSendOption();
    }

    private BenchmarkDriver jmsDriver(ConnectionSupplier connections) {
        return new JmsBenchmarkDriver(connections::connect, connections::connect, this::destinationName);
    }

    /** Returns a driver whose consumers connect through these proxies. */
    public BenchmarkDriver driver(ProxiedConnections consumers) throws ProviderException {
        return new JmsBenchmarkDriver(connector(false)::connect, tracked(consumers)::connect, this::destinationName);
    }

    /** The broker's processes; empty if the harness did not start it. */
    public List<ProcessHandle> processes() {
        return broker == null ? List.of() : broker.processes();
    }

    /**
     * Loads a JMS client.
     *
     * @param isXa whether to create XA connections
     * @throws ProviderException if the client or its factory is not available
     */
    public ConnectionSupplier connector(boolean isXa) throws ProviderException {
        return connector(isXa, "");
    }

    /** As {@link #connector(boolean)}, with further URL options unless they are empty. */
    public ConnectionSupplier connector(boolean isXa, String options) throws ProviderException {
        ConnectionFactorySpec spec = options.isEmpty() ? factory : factory.withOption(options);
        if (!isXa) {
            return tracked(spec.connections());
        }
        ConnectionFactorySpec xaFactory = preset == null ? spec : spec.withClass(preset.xaFactoryClass());
        return tracked(xaFactory.xaConnections());
    }

    /**
     * Returns a connector whose connections can be cut.
     *
     * @throws ProviderException if the URL has no host and port
     */
    public ProxiedConnections proxiedConnections() throws ProviderException {
        return new ProxiedConnections(factory);
    }

    /** The bytes that have crossed the {@linkplain #delayNetwork delayed network} in both directions; 0 without one. */
    public synchronized long networkBytes() {
        return network == null ? 0 : network.bytes();
    }

    /** Describes the target for the result file. */
    public Map<String, Object> describe() {
        return description;
    }

    /** The broker process, if the harness started it. */
    public Optional<BrokerProcess> broker() {
        return Optional.ofNullable(broker);
    }

    @Override
    public synchronized void close() {
        returnDestinations();
        try {
            if (network != null) {
                network.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close proxy: port=" + network.port(), e);
        } finally {
            stopBroker();
        }
    }

    private void stopBroker() {
        if (broker != null && !hasEnded) {
            hasEnded = true;
            try {
                broker.close();
            } finally {
                delete(directory);
            }
        }
    }

    /** Deletes a directory tree, without following symbolic links. */
    public static void delete(Path directory) {
        try (Stream<Path> walk = Files.walk(directory)) {
            for (Path path : walk.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete broker directory: directory=" + directory, e);
        }
    }
}
