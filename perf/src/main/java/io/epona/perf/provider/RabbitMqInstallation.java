package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A RabbitMQ that a package installed.
 *
 * @param server the start script
 * @param searchPath a {@code PATH} that has the Erlang of the same installation first
 */
record RabbitMqInstallation(Path server, String searchPath) {
    private static final String PROGRAM = "rabbitmq-server";
    private static final Pattern CORE_PLUGIN = Pattern.compile("rabbit-(\\d.*?)(\\.ez)?");

    /**
     * @param given a {@code rabbitmq-server}, or null to search the {@code PATH} and {@code /usr/sbin}
     * @throws ProviderException if there is none
     */
    static RabbitMqInstallation find(Path given) throws ProviderException {
        String path = System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
        Stream<Path> candidates = given != null
                ? Stream.of(given)
                : Stream.of((path + ":/usr/sbin").split(":")).map(directory -> Path.of(directory, PROGRAM));
        Path found = candidates
                .filter(RabbitMqInstallation::isProgram)
                .findFirst()
                .orElseThrow(() -> new ProviderException("RabbitMQ not found; install the package " + PROGRAM
                        + " of Debian or conda-forge, and put it on the PATH or pass --rabbitmq FILE: lookedFor="
                        + (given == null ? PROGRAM : given)))
                .toAbsolutePath();
        // The packages put a wrapper on the PATH, which changes to their own user and data directory.
        Path server = Stream.of("../lib/rabbitmq/bin", "../lib/rabbitmq/sbin")
                .map(directory ->
                        found.resolveSibling(directory).resolve(PROGRAM).normalize())
                .filter(RabbitMqInstallation::isProgram)
                .findFirst()
                .orElse(found);
        return new RabbitMqInstallation(server, found.getParent() + ":" + path);
    }

    private static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    /** The version in the name of the core plugin, or "unknown". */
    String version() throws IOException {
        Path plugins = server.toRealPath().getParent().resolveSibling("plugins");
        if (Files.isDirectory(plugins)) {
            for (Path plugin : MavenArtifactDownloader.list(plugins)) {
                Matcher name = CORE_PLUGIN.matcher(plugin.getFileName().toString());
                if (name.matches()) {
                    return name.group(1);
                }
            }
        }
        return "unknown";
    }
}
