package io.epona.perf.provider;

import io.epona.perf.machine.MachineDescription;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Epona as {@code epona run} starts it. */
final class EponaBenchmarkPreset implements ProviderPreset {
    /** Set by the launcher: Epona's class path, {@code directory/*} for all jars of a directory. */
    private static final String JARS = "epona.perf.jars";

    /** Set by the launcher: the JVM option with which it starts Epona. */
    private static final String OPTIONS = "epona.perf.options";

    private static final String SERVER = "jms-provider/server/target";

    private static final String JVM_OPTIONS = "jms-provider/distribution/src/main/launcher/jvm.options";
    private static final String LEVEL = "durability";

    private final String name;
    private final Map<String, String> settings;

    /** Null for the checkout that contains the harness. */
    private final Path checkout;

    private final List<String> jvmOptions;

    /** Uses the default settings. */
    EponaBenchmarkPreset() {
        this("epona", Map.of(), null, List.of());
    }

    private EponaBenchmarkPreset(String name, Map<String, String> settings, Path checkout, List<String> jvmOptions) {
        this.name = name;
        this.settings = settings;
        this.checkout = checkout;
        this.jvmOptions = jvmOptions;
    }

    /** At the durability level {@code os}, to compare with brokers that do not fsync. */
    static EponaBenchmarkPreset withoutFsync() {
        return new EponaBenchmarkPreset("epona-os", Map.of(LEVEL, "os"), null, List.of());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String description() {
        return build() + ", as `epona run` starts it: level " + level();
    }

    /** Names the build, for a description. */
    String build() {
        return "Epona of " + (checkout == null ? "this checkout" : checkout);
    }

    String level() {
        return settings.getOrDefault(LEVEL, "fsync");
    }

    @Override
    public String durability() {
        return switch (level()) {
            case "os" -> "page cache";
            case "memory" -> "nothing: level memory";
            default -> level();
        };
    }

    @Override
    public List<Path> jars() throws ProviderException {
        String set = checkout == null ? System.getProperty(JARS) : classPath(checkout.resolve(SERVER));
        List<Path> jars = new ArrayList<>();
        try {
            for (String entry : (set == null ? builtBeside() : set).split(File.pathSeparator)) {
                if (entry.endsWith("/*")) {
                    jars.addAll(MavenArtifactDownloader.list(Path.of(entry.substring(0, entry.length() - 2))));
                } else {
                    jars.add(Path.of(entry));
                }
            }
        } catch (IOException e) {
            throw new ProviderException("Epona's jars not readable: " + JARS + "=" + set + " problem=" + e, e);
        }
        return jars;
    }

    /** The server's class path in the build output of the checkout that contains this class. */
    private static String builtBeside() throws ProviderException {
        for (Path up = MachineDescription.codeLocation(); up != null; up = up.getParent()) {
            Path server = up.resolve(SERVER);
            if (Files.isDirectory(server.resolve("lib"))) {
                return classPath(server);
            }
        }
        throw new ProviderException("Epona's jars not found; build Epona or specify them with -D" + JARS
                + "=jar:directory/*: lookedFor=" + SERVER + "/lib above=" + MachineDescription.codeLocation());
    }

    private static String classPath(Path server) {
        return server.resolve("classes") + File.pathSeparator + server.resolve("lib") + "/*";
    }

    @Override
    public EponaBenchmarkPreset withCheckout(Path other) throws ProviderException {
        if (!Files.isDirectory(other.resolve(SERVER).resolve("lib"))) {
            throw new ProviderException("not a built checkout of Epona; run its ./epona once: checkout=" + other
                    + " lookedFor=" + SERVER + "/lib");
        }
        return new EponaBenchmarkPreset(name, settings, other.toAbsolutePath().normalize(), jvmOptions);
    }

    @Override
    public EponaBenchmarkPreset withJvmOption(String option) {
        List<String> all = new ArrayList<>(jvmOptions);
        all.add(option);
        return new EponaBenchmarkPreset(name, settings, checkout, all);
    }

    @Override
    public String url(int port) {
        return "epona://127.0.0.1:" + port;
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.of(jars(), "io.epona.jms.EponaConnectionFactory", url);
    }

    @Override
    public String xaFactoryClass() {
        return "io.epona.jms.EponaXAConnectionFactory";
    }

    /** @param further additional settings, by their keys in the configuration file */
    @Override
    public EponaBenchmarkPreset with(Map<String, String> further) {
        Map<String, String> all = new LinkedHashMap<>(settings);
        all.putAll(further);
        return new EponaBenchmarkPreset(name, all, checkout, jvmOptions);
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        return new BrokerLaunchSpec(command(List.of(), directory.resolve("data"), port), settings());
    }

    /** Returns the command line that starts a broker. The caller may append options. */
    List<String> command(List<String> flags, Path data, int port) throws ProviderException, IOException {
        List<String> options = new ArrayList<>(List.of(options()));
        options.addAll(jvmOptions);
        options.addAll(flags);
        List<String> command = BrokerLaunchSpec.java(options, jars());
        command.addAll(List.of("io.epona.server.cli.EponaCli", "run", "--until-stdin-ends"));
        command.addAll(List.of("--port", Integer.toString(port), "--data", data.toString()));
        if (!settings.isEmpty()) {
            Path file = data.resolveSibling("settings");
            BrokerLaunchSpec.writeSettings(file, settings);
            command.addAll(List.of("--config", file.toString()));
        }
        return command;
    }

    private String options() {
        return checkout != null
                ? "@" + checkout.resolve(JVM_OPTIONS)
                : System.getProperty(OPTIONS, "-XX:+ExitOnOutOfMemoryError");
    }

    Map<String, Object> settings() {
        Map<String, Object> described = new LinkedHashMap<>(settings);
        described.put(LEVEL, level());
        described.put("jvm", options().startsWith("@") ? "the launcher's" : options());
        if (!jvmOptions.isEmpty()) {
            described.put("jvmOptions", jvmOptions);
        }
        return described;
    }
}
