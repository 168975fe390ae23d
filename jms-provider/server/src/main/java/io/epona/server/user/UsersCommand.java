package io.epona.server.user;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona users}: manages the users file. */
@Command(
        name = "users",
        sortOptions = false,
        description = {
            "Manage the users file, which epona run --users loads and reloads whenever it changes.",
            "The file stores password verifiers, not passwords."
        },
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {UsersAddCommand.class, UsersRemoveCommand.class, UsersListCommand.class, UsersCheckCommand.class
        })
public final class UsersCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command, expected one of: add, remove, list, check");
    }
}
