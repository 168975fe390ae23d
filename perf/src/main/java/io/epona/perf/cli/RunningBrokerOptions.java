package io.epona.perf.cli;

import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.perf.provider.PresetRegistry;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for a broker that the harness does not start: its client, its address and the login. */
final class RunningBrokerOptions {
    private static final String URL_VARIABLE = "EPONA_URL";
    private static final String EPONA = "epona";
    private static final Pattern EPONA_URL = Pattern.compile("epona(\\+\\w+)?://");
    private static final Pattern ADDRESS = Pattern.compile("//(?:.*@)?([\\w.:\\[\\]-]+)");
    /** A word of its own, so that a permission can match it. Some other providers allow no dot in a name. */
    private static final String EPONA_PREFIX = "perf.";

    /** Null for a peer, which has no options of its own. */
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--url",
            paramLabel = "URL",
            arity = "0..1",
            fallbackValue = URL_VARIABLE,
            description = "URL of a running broker; without a value, that of the environment variable EPONA_URL."
                    + " The command latency takes several.")
    private List<String> urls = new ArrayList<>();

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
        return !urls.isEmpty() || factory != null;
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

    /** The number of brokers that these options name, if {@link #isGiven}. */
    int brokerCount() {
        return Math.max(1, urls.size());
    }

    /** @param preset provides the client, unless {@code --factory} does */
    BenchmarkTarget connect(ProviderPreset preset) throws PerfCommandException, ProviderException, IOException {
        if (urls.size() > 1) {
            throw new PerfCommandException(PerfExitCode.USAGE, "only the command latency takes several --url", null);
        }
        return connect(preset, 0);
    }

    /** Targets one of the brokers. Among several, one with Epona's URL has Epona's client, whatever the others have. */
    BenchmarkTarget connect(ProviderPreset preset, int index)
            throws PerfCommandException, ProviderException, IOException {
        String url = url(index);
        if (urls.size() > 1
                && EPONA_URL.matcher(url).lookingAt()
                && (factory != null || !preset.name().startsWith(EPONA))) {
            ProviderPreset epona = PresetRegistry.named(EPONA);
            return borrow(epona, epona.factory(url));
        }
        return factory == null
                ? borrow(preset, specOf(preset, url))
                : borrow(null, new ConnectionFactorySpec(files(), factory, url, properties, lookup));
    }

    /** The host and port of a broker's URL, which tell it from the others; empty if the URL has none. */
    String addressOf(int index) throws PerfCommandException {
        Matcher address = ADDRESS.matcher(url(index).split("\\?", 2)[0]);
        return address.find() ? address.group(1) : "";
    }

    /** @param preset null for {@code --factory} */
    private BenchmarkTarget borrow(ProviderPreset preset, ConnectionFactorySpec client)
            throws PerfCommandException, IOException {
        ConnectionFactorySpec spec = login.addTo(client);
        BenchmarkTarget target =
                preset == null ? BenchmarkTarget.connect(factory, spec) : BenchmarkTarget.connect(preset, spec);
        String defaultPrefix = spec.isEpona() ? EPONA_PREFIX : MeasurementContext.PREFIX;
        target.borrowDestinations(prefix == null ? defaultPrefix : prefix, this::warn);
        return target;
    }

    private ConnectionFactorySpec specOf(ProviderPreset preset, String url) throws ProviderException {
        ConnectionFactorySpec spec = preset.factory(url == null ? preset.url(0) : url);
        Map<String, String> all = new LinkedHashMap<>(spec.properties());
        all.putAll(properties);
        return new ConnectionFactorySpec(spec.jars(), spec.className(), spec.url(), all, spec.lookup());
    }

    /** Null without {@code --url}. */
    private String url(int index) throws PerfCommandException {
        String url = urls.isEmpty() ? null : urls.get(index);
        // The option has the variable's name if it has no value, since picocli adds no empty fallback to a list.
        String chosen = "".equals(url) || URL_VARIABLE.equals(url) ? LoginOptions.variable(URL_VARIABLE) : url;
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
