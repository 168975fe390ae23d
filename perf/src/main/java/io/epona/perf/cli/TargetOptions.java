package io.epona.perf.cli;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line options that select the provider and broker to measure. */
final class TargetOptions {
    @Option(
            names = "--provider",
            paramLabel = "NAME",
            description = "A built-in provider; see `perf providers` (default: epona). Without --url, its"
                    + " broker is started for the run in a separate process.")
    private String provider;

    @Mixin
    private RunningBrokerOptions running = new RunningBrokerOptions();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "A broker setting, as in the configuration file; may be repeated. Only for Epona without --url.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--client-option",
            paramLabel = "NAME=VALUE",
            description = "An option to append to the client's URL; may be repeated.")
    private List<String> clientOptions = new ArrayList<>();

    @Option(
            names = "--rabbitmq",
            paramLabel = "FILE",
            description = "The rabbitmq-server that the RabbitMQ presets start (default: the one on the PATH).")
    private Path rabbitMq;

    @Option(
            names = "--epona",
            paramLabel = "DIR",
            description = "Another built checkout of Epona, whose broker and client are measured (default: this one).")
    private Path checkout;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory for a broker that the harness starts (default: the temporary directory).")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    private DelayOptions delays = new DelayOptions();

    /** Applies these delays to the targets that are opened from now on. */
    void delayBy(DelayOptions added) throws PerfCommandException {
        added.check();
        delays = added;
    }

    /** Returns the options for another preset, with the same data directory and delays. */
    TargetOptions peer(String preset, List<String> peerClientOptions) {
        TargetOptions peer = new TargetOptions();
        peer.provider = preset;
        peer.clientOptions = peerClientOptions;
        peer.data = data;
        peer.delays = delays;
        return peer;
    }

    BenchmarkTarget open() throws PerfCommandException, ProviderException, IOException {
        return open(Map.of());
    }

    /** Opens the target, unless its client does not support one of the workloads. */
    BenchmarkTarget openFor(List<BenchmarkWorkload> workloads)
            throws PerfCommandException, ProviderException, IOException {
        for (BenchmarkWorkload workload : workloads) {
            List<String> unsupported = preset().unsupportedOptions(workload);
            if (!unsupported.isEmpty()) {
                throw new PerfCommandException(
                        PerfExitCode.USAGE,
                        "these options need a JMS provider: options=" + unsupported + " provider=" + provider,
                        null);
            }
        }
        return open();
    }

    /** @param needed broker settings that the command requires; the harness must then start the broker itself */
    BenchmarkTarget open(Map<String, String> needed) throws PerfCommandException, ProviderException, IOException {
        return open(needed, List.of());
    }

    /** As {@link #open(Map)}, with options for the JVM of a broker that the harness starts. */
    BenchmarkTarget open(Map<String, String> needed, List<String> jvmOptions)
            throws PerfCommandException, ProviderException, IOException {
        BenchmarkTarget target = startOrConnect(needed, jvmOptions);
        try {
            for (String option : clientOptions) {
                target.addClientOption(option);
            }
            if (delays.roundTripUs() > 0) {
                target.delayNetwork(delays.roundTripUs());
            }
            return target;
        } catch (ProviderException | IOException e) {
            target.close();
            throw e;
        }
    }

    private BenchmarkTarget startOrConnect(Map<String, String> needed, List<String> jvmOptions)
            throws PerfCommandException, ProviderException, IOException {
        if (running.isGiven() && !(settings.isEmpty() && needed.isEmpty())) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "broker settings require a broker started by the harness: leave out --url and --factory",
                    null);
        }
        if (delays.fsyncUs() > 0 && (running.isGiven() || !preset().isStartable())) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "an fsync delay requires a broker started by the harness: sync-us=" + delays.fsyncUs(),
                    null);
        }
        if (running.hasFactory() && provider != null) {
            throw new PerfCommandException(PerfExitCode.USAGE, "choose --provider or --factory", null);
        }
        if (running.hasFactory() && checkout != null) {
            throw new PerfCommandException(PerfExitCode.USAGE, "choose --epona or --factory", null);
        }
        ProviderPreset preset = preset();
        if (running.isGiven() || !preset.isStartable()) {
            return running.connect(preset);
        }
        running.requireUnused();
        Map<String, String> all = new LinkedHashMap<>(needed);
        all.putAll(settings);
        for (String option : jvmOptions) {
            preset = preset.withJvmOption(option);
        }
        return BenchmarkTarget.start(preset.with(all), data, delays.fsyncUs());
    }

    ProviderPreset preset() throws ProviderException {
        ProviderPreset preset =
                PresetRegistry.named(provider == null ? "epona" : provider).withRabbitMq(rabbitMq);
        return checkout == null ? preset : preset.withCheckout(checkout);
    }

    /** The data directory of a broker that the harness starts. */
    Path data() {
        return data;
    }
}
