package io.epona.server.schedule;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Administers schedules. */
@Command(
        name = "schedules",
        sortOptions = false,
        description = "Manage cron schedules, on which the broker sends recurring messages.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {SchedulesCreateCommand.class, SchedulesListCommand.class, SchedulesDeleteCommand.class})
public final class SchedulesCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command, expected one of: create, list, delete");
    }
}
