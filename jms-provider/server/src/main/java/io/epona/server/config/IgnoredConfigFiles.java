package io.epona.server.config;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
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

    /** Returns the edited files of the installation and the working directory, unless the configuration has a file. */
    public static List<Path> find(ServerConfiguration configuration) {
        Path current = Path.of("").toAbsolutePath();
        return configuration.file().isPresent() ? List.of() : find(home().orElse(current), current);
    }

    static List<Path> find(Path home, Path current) {
        Path installed = home.equals(DEBIAN_HOME) ? DEBIAN_FILE : home.resolve(IN_ARCHIVE);
        return Stream.of(installed, current.resolve(IN_ARCHIVE), current.resolve(NAME))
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
                    && !ConfigFile.read(file, warning -> {}).isEmpty();
        } catch (ConfigException | IOException e) {
            // Only an edit makes it invalid.
            return true;
        }
    }
}
