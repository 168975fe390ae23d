package io.epona.server.destination;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Administers queues and topics. */
@Command(
        name = "destinations",
        sortOptions = false,
        description = "List, create, configure, pause and delete the queues and topics of a running broker.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {
            DestinationsListCommand.class,
            DestinationsCreateCommand.class,
            DestinationsSetCommand.class,
            DestinationsPauseCommand.class,
            DestinationsResumeCommand.class,
            DestinationsDeleteCommand.class,
            DestinationsStatsCommand.class
        })
public final class DestinationsCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "missing command, expected one of: list, create, set, pause, resume, delete, stats");
    }
}
