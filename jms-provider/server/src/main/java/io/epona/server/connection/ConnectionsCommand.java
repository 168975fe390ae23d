package io.epona.server.connection;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona connections}: lists and closes client connections. */
@Command(
        name = "connections",
        sortOptions = false,
        description = "List and close client connections.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {ConnectionsListCommand.class, ConnectionsCloseCommand.class})
public final class ConnectionsCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command, expected one of: list, close");
    }
}
