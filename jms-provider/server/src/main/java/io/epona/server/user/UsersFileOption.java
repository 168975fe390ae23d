package io.epona.server.user;

import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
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
            defaultValue = "users.txt",
            description = "Users file (default: ${DEFAULT-VALUE}).")
    private Path file;

    Path path() {
        return file;
    }

    List<User> read() throws CommandFailedException, IOException {
        return translatingErrors(() -> UsersFile.read(file));
    }

    /** An operation on the users file. */
    interface FileOperation<T> {
        T run() throws IOException;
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
