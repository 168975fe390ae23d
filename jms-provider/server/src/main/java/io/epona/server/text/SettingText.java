package io.epona.server.text;

import io.epona.files.FileStatus;
import io.epona.protocol.text.ValueText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads environment variables and paths as a shell would have, which expands a leading {@code ~}. */
public final class SettingText {
    private static final Pattern HOME = Pattern.compile("~(?:[/\\\\].*)?");

    private SettingText() {}

    /** Returns the {@linkplain ValueText#value value} of an environment variable; empty if it is unset. */
    public static String variable(String name) {
        return ValueText.value(System.getenv().getOrDefault(name, ""));
    }

    /** Replaces a leading {@code ~} with the home directory, unless the path exists as it is written. */
    public static String expandHome(String path) {
        if (!HOME.matcher(path).matches() || existsAsWritten(path)) {
            return path;
        }
        String home = System.getenv().getOrDefault("HOME", "");
        return (home.isEmpty() ? System.getProperty("user.home") : home) + path.substring(1);
    }

    /**
     * Whether a text names a file that this user can reach. The working directory may be closed to a service's user.
     *
     * @throws UncheckedIOException if the disk cannot tell
     */
    public static boolean existsAsWritten(String path) {
        try {
            return FileStatus.exists(Path.of(path));
        } catch (AccessDeniedException | InvalidPathException _) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of {@link #expandHome}. */
    public static Path path(String path) {
        return Path.of(expandHome(path));
    }
}
