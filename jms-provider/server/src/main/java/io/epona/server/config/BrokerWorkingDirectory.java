package io.epona.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Finds a broker's working directory, against which other commands resolve the relative paths in its configuration. */
public final class BrokerWorkingDirectory {
    private static final String OPTION = "--config";

    private BrokerWorkingDirectory() {}

    /**
     * Returns the given directory, or else that of a broker running with this configuration, or else the current one.
     *
     * @param settings the broker's configuration file
     * @param given the directory that the user specified, or null
     */
    public static Path of(Path settings, Path given) {
        if (given != null) {
            return given.toAbsolutePath();
        }
        return ProcessHandle.allProcesses()
                .map(process -> of(settings, process))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseGet(() -> Path.of("").toAbsolutePath());
    }

    /** Returns empty if the process is not a broker with this configuration, or if its directory is not available. */
    private static Optional<Path> of(Path settings, ProcessHandle process) {
        String[] arguments = process.info().arguments().orElse(new String[0]);
        int at = Arrays.asList(arguments).indexOf(OPTION);
        if (at < 0 || at + 1 == arguments.length || !Arrays.asList(arguments).contains("run")) {
            return Optional.empty();
        }
        try {
            Path directory =
                    Path.of("/proc", Long.toString(process.pid()), "cwd").toRealPath();
            return Files.isSameFile(directory.resolve(arguments[at + 1]), settings)
                    ? Optional.of(directory)
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
