package io.epona.perf.cli;

import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import io.epona.perf.result.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for a broker that the harness does not start: its client, its address and the login. */
final class RunningBrokerOptions {
    private static final String URL_VARIABLE = "EPONA_URL";
    /** A word of its own, so that a permission can match it. Some other providers allow no dot in a name. */
    private static final String EPONA_PREFIX = "perf.";

    /** Null for a peer, which has no options of its own. */
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--url",
            paramLabel = "URL",
            arity = "0..1",
            description = "URL of a running broker; without a value, that of the environment variable EPONA_URL.")
    private String url;

    @Mixin
    private LoginOptions login = new LoginOptions();

    @Option(
            names = "--factory",
            paramLabel = "CLASS",
            description =
                    "ConnectionFactory class of any provider, or a BenchmarkDriver; with --lookup, its initial context factory class.")
    private String factory;

    @Option(names = "--lookup", paramLabel = "NAME", description = "The ConnectionFactory's name in JNDI.")
    private String lookup;

    @Option(
            names = "--jars",
            paramLabel = "PATH",
            description = "Class path for --factory: a jar or a directory of jars; may be repeated.")
    private List<Path> jars = new ArrayList<>();

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description = "A property of the factory or of the JNDI environment; may be repeated.")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = "--destination-prefix",
            paramLabel = "TEXT",
            description = "The start of the names of the queues and topics on a running JMS broker (default: "
                    + EPONA_PREFIX + " for Epona, and " + MeasurementContext.PREFIX + " for others).")
    private String prefix;

    /** Whether these options name a broker. */
    boolean isGiven() {
        return url != null || factory != null;
    }

    boolean hasFactory() {
        return factory != null;
    }

    /** Rejects the options that a broker which the harness starts would ignore. */
    void requireUnused() throws PerfCommandException {
        if (!properties.isEmpty()) {
            throw new PerfCommandException(PerfExitCode.USAGE, "--property needs --url or --factory", null);
        } else if (login.isGiven() || prefix != null) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "--user, --password-file and --destination-prefix need --url or --factory",
                    null);
        } else if (!LoginOptions.variable(URL_VARIABLE).isEmpty()) {
            // A variable that was exported for other commands must not put this load on that broker.
            warn("the harness starts its own broker; add --url to measure that of " + URL_VARIABLE);
        }
    }

    /** @param preset provides the client, unless {@code --factory} does */
    BenchmarkTarget connect(ProviderPreset preset) throws PerfCommandException, ProviderException, IOException {
        ConnectionFactorySpec spec = login.addTo(
                factory == null
                        ? specOf(preset)
                        : new ConnectionFactorySpec(files(), factory, url(), properties, lookup));
        BenchmarkTarget target =
                factory == null ? BenchmarkTarget.connect(preset, spec) : BenchmarkTarget.connect(factory, spec);
        String defaultPrefix = spec.isEpona() ? EPONA_PREFIX : MeasurementContext.PREFIX;
        target.borrowDestinations(prefix == null ? defaultPrefix : prefix, this::warn);
        return target;
    }

    private ConnectionFactorySpec specOf(ProviderPreset preset) throws PerfCommandException, ProviderException {
        ConnectionFactorySpec spec = preset.factory(url == null ? preset.url(0) : url());
        Map<String, String> all = new LinkedHashMap<>(spec.properties());
        all.putAll(properties);
        return new ConnectionFactorySpec(spec.jars(), spec.className(), spec.url(), all, spec.lookup());
    }

    private String url() throws PerfCommandException {
        String chosen = "".equals(url) ? LoginOptions.variable(URL_VARIABLE) : url;
        if ("".equals(chosen)) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE, "--url needs a value, or the environment variable " + URL_VARIABLE, null);
        }
        return chosen;
    }

    private void warn(String text) {
        if (command != null) {
            PrintWriter err = command.root().commandLine().getErr();
            err.println("perf: " + Secrets.hide(text));
            err.flush();
        }
    }

    private List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : jars) {
            if (Files.isDirectory(path)) {
                try (Stream<Path> list = Files.list(path)) {
                    list.filter(file -> file.toString().endsWith(".jar"))
                            .sorted()
                            .forEach(files::add);
                }
            } else {
                files.add(path);
            }
        }
        return files;
    }
}
