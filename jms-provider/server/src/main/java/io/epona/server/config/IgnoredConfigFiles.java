package io.epona.server.config;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds configuration files that somebody has edited in the belief that a broker reads them without being told to. */
public final class IgnoredConfigFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(IgnoredConfigFiles.class);
    private static final String NAME = "epona.properties";
    private static final Path IN_ARCHIVE = Path.of("conf", NAME);
    private static final Path DEBIAN_HOME = Path.of("/usr/share/epona");
    private static final Path DEBIAN_FILE = Path.of("/etc/epona", NAME);

    private IgnoredConfigFiles() {}

    /** Returns a warning for each file of {@link #find(ServerConfiguration)}. */
    public static List<String> warnings(ServerConfiguration configuration) {
        return find(configuration).stream()
                .map(file -> "configuration file is IGNORED, so its users and other settings do not apply; name it with"
                        + " --config or EPONA_CONFIG: file=" + file)
                .toList();
    }

    /**
     * Refuses to open a data directory without the file that may belong to it. The broker would serve its messages
     * without a login, and drop the history that the file retains.
     */
    public static void check(ServerConfiguration configuration) throws ConfigException {
        List<Path> files = configuration.flag(ConfigKey.MEMORY) ? List.of() : find(configuration);
        if (!files.isEmpty()) {
            throw new ConfigException("refusing to ignore a configuration file; name it with --config or EPONA_CONFIG,"
                    + " or name an empty file to start without its users and other settings: file=" + files.getFirst());
        }
    }

    /**
     * Returns the edited files at the data directory, in the working directory and of the installation, unless the
     * configuration has a file.
     */
    public static List<Path> find(ServerConfiguration configuration) {
        Path current = Path.of("").toAbsolutePath();
        Path data = current.resolve(configuration.text(ConfigKey.DATA)).normalize();
        return configuration.file().isPresent() ? List.of() : find(home().orElse(current), current, data);
    }

    static List<Path> find(Path home, Path current, Path data) {
        Path installed = home.equals(DEBIAN_HOME) ? DEBIAN_FILE : home.resolve(IN_ARCHIVE);
        Stream<Path> nearby = Stream.of(data, data.getParent(), current)
                .filter(Objects::nonNull)
                .flatMap(directory -> Stream.of(directory.resolve(NAME), directory.resolve(IN_ARCHIVE)));
        return Stream.concat(nearby, Stream.of(installed))
                .distinct()
                .filter(IgnoredConfigFiles::hasSettings)
                .toList();
    }

    /** The server's jar is in the directory {@code lib} of an installation, however it was started. */
    private static Optional<Path> home() {
        CodeSource jar = IgnoredConfigFiles.class.getProtectionDomain().getCodeSource();
        try {
            return Optional.ofNullable(Path.of(jar.getLocation().toURI()).getParent())
                    .map(Path::getParent);
        } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException e) {
            LOGGER.debug("installation directory is unknown: cause={}", e.toString());
            return Optional.empty();
        }
    }

    /** The file that is shipped has only comments. */
    private static boolean hasSettings(Path file) {
        try {
            return Files.isReadable(file)
                    && FileStatus.isRegularFile(file)
                    && !ConfigFile.read(file, _ -> {}).isEmpty();
        } catch (ConfigException | IOException _) {
            // Only an edit makes it invalid.
            return true;
        }
    }
}
