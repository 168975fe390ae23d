package io.epona.server.user;

import io.epona.broker.users.UsersFile;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a user. */
@Command(
        name = "remove",
        description = "Remove a user. A running broker disconnects the user when it reloads the file.",
        exitCodeList = {"0:removed", "1:failed, or no such user", "2:usage error"})
final class UsersRemoveCommand implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "User name.")
    private String name;

    @Mixin
    private UsersFileOption file;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        boolean wasThere = file.translatingErrors(() -> UsersFile.remove(file.path(), name));
        if (!wasThere) {
            throw new CommandFailedException(
                    CliExitCode.FAILED, "no such user: user=" + name + " file=" + file.path(), null);
        }
        return CliExitCode.OK;
    }
}
