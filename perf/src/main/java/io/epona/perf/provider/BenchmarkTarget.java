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
import java.util.stream.Stream;

/** The broker under test: either started by the harness or already running. */
public final class BenchmarkTarget implements AutoCloseable {
    private final String name;

    private final BenchmarkProviderPreset preset;
    private final Map<String, Object> description;
    private final BenchmarkBrokerProcess broker;
    private final Path directory;
    private BenchmarkConnectionFactorySpec factory;
    private boolean hasEnded;

    private BenchmarkTarget(
            String name,
            BenchmarkConnectionFactorySpec factory,
            BenchmarkProviderPreset preset,
            Map<String, Object> description,
            BenchmarkBrokerProcess broker,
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
    public static BenchmarkTarget start(BenchmarkProviderPreset preset, Path parent)
            throws BenchmarkProviderException, IOException {
        Files.createDirectories(parent);
        Path directory = Files.createTempDirectory(parent.toAbsolutePath(), "perf-" + preset.name() + "-");
        BenchmarkBrokerProcess broker = null;
        BenchmarkTarget target = null;
        try {
            broker = BenchmarkBrokerProcess.start(preset, directory);
            target = new BenchmarkTarget(preset.name(), broker.factory(), preset, broker.describe(), broker, directory);
            Runtime.getRuntime().addShutdownHook(new Thread(target::close, "perf-broker-end"));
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
    public static BenchmarkTarget connect(BenchmarkProviderPreset preset, BenchmarkConnectionFactorySpec spec) {
        return connect(preset.name(), preset, spec);
    }

    /** Targets any running broker. */
    public static BenchmarkTarget connect(String name, BenchmarkConnectionFactorySpec spec) {
        return connect(name, null, spec);
    }

    private static BenchmarkTarget connect(
            String name, BenchmarkProviderPreset preset, BenchmarkConnectionFactorySpec spec) {
        Map<String, Object> description = new LinkedHashMap<>(spec.describe());
        description.put("preset", name);
        if (preset != null) {
            description.put("description", preset.description());
        }
        return new BenchmarkTarget(name, spec, preset, description, null, null);
    }

    /** The name used in results. */
    public String name() {
        return name;
    }

    /** Appends {@code name=value} to the URL of all clients that are created from now on. */
    public void addClientOption(String option) throws BenchmarkProviderException {
        factory = factory.withOption(option);
        description.put("url", factory.url());
    }

    /**
     * Loads the client, and returns a driver that shares no connection factory with any other.
     *
     * @throws BenchmarkProviderException as {@link #connector(boolean)}
     */
    public BenchmarkDriver driver(BenchmarkWorkload workload) throws BenchmarkProviderException {
        if (workload.isXa()) {
            return new JmsBenchmarkDriver(connector(true)::connect);
        }
        Optional<String> option =
                preset != null && workload.producerSettings().window() > 0 ? preset.asyncSendOption() : Optional.empty();
        return (option.isPresent() ? factory.withOption(option.get()) : factory).createDriver();
    }

    /** The broker's processes; empty if the harness did not start it. */
    public List<ProcessHandle> processes() {
        return broker == null ? List.of() : broker.processes();
    }

    /**
     * Loads a JMS client.
     *
     * @param isXa whether to create XA connections
     * @throws BenchmarkProviderException if the client or its factory is not available
     */
    public BenchmarkConnectionSupplier connector(boolean isXa) throws BenchmarkProviderException {
        if (!isXa) {
            return factory.create()::createConnection;
        }
        BenchmarkConnectionFactorySpec xaFactory =
                preset == null ? factory : factory.withClass(preset.xaFactoryClass());
        return xaFactory.createXa()::createXAConnection;
    }

    /**
     * Loads the client with an additional Epona URL option.
     *
     * @throws BenchmarkProviderException as {@link #connector(boolean)}
     */
    public BenchmarkConnectionSupplier connector(String option) throws BenchmarkProviderException {
        return factory.withOption(option).create()::createConnection;
    }

    /**
     * Returns a connector whose connections can be cut.
     *
     * @throws BenchmarkProviderException if the URL has no host and port
     */
    public BenchmarkProxiedConnections proxiedConnections() throws BenchmarkProviderException {
        return new BenchmarkProxiedConnections(factory, LinkSpeed.UNLIMITED);
    }

    /**
     * Returns a connector whose connections each have a slow link, and additional Epona URL options.
     *
     * @throws BenchmarkProviderException if the URL has no host and port
     */
    public BenchmarkProxiedConnections slowConnections(LinkSpeed speed, String options)
            throws BenchmarkProviderException {
        return new BenchmarkProxiedConnections(factory.withOption(options), speed);
    }

    /** Describes the target for the result file. */
    public Map<String, Object> describe() {
        return description;
    }

    /** The broker process, if the harness started it. */
    public Optional<BenchmarkBrokerProcess> broker() {
        return Optional.ofNullable(broker);
    }

    @Override
    public synchronized void close() {
        if (broker != null && !hasEnded) {
            hasEnded = true;
            try {
                broker.close();
            } finally {
                delete(directory);
            }
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> walk = Files.walk(directory)) {
            for (Path path : walk.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete broker directory: directory=" + directory, e);
        }
    }
}
