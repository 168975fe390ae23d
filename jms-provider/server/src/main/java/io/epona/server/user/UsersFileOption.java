package io.epona.server.user;

import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.server.config.BrokerWorkingDirectory;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that selects the users file. */
final class UsersFileOption {
    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Users file (default: from the configuration, otherwise users.txt).")
    private Path file;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Broker configuration file that supplies the default of --file.")
    private Path configFile;

    private boolean isUnconfigured;

    /** Reads the configuration as the broker does; {@code configFile} may be null. */
    static ServerConfiguration configuration(Path configFile) throws CommandFailedException {
        try {
            ServerConfiguration configuration = ServerConfiguration.read(configFile);
            configuration
                    .file()
                    .ifPresent(read -> configuration.resolvePathsAgainst(BrokerWorkingDirectory.of(read, null)));
            return configuration;
        } catch (ConfigException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
    }

    static Path usersFile(ServerConfiguration configuration) {
        return Path.of(configuration.has(ConfigKey.USERS) ? configuration.text(ConfigKey.USERS) : "users.txt");
    }

    Path path() throws CommandFailedException {
        if (file == null) {
            ServerConfiguration configuration = configuration(configFile);
            isUnconfigured = !configuration.has(ConfigKey.USERS);
            file = usersFile(configuration);
        }
        return file;
    }

    /** Whether {@link #path} has returned the default, which neither an option nor a setting names. */
    boolean isUnconfigured() {
        return isUnconfigured;
    }

    List<User> read() throws CommandFailedException, IOException {
        return translatingErrors(() -> UsersFile.read(path()));
    }

    /** An operation on the users file. */
    interface FileOperation<T> {
        T run() throws CommandFailedException, IOException;
    }

    /** Runs an operation, and reports a missing or malformed file as a {@link CommandFailedException}. */
    <T> T translatingErrors(FileOperation<T> work) throws CommandFailedException, IOException {
        try {
            return work.run();
        } catch (NoSuchFileException e) {
            throw new CommandFailedException(CliExitCode.FAILED, "users file not found: file=" + file, e);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
    }
}
