package io.epona.server.message;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Administers the messages of queues. */
@Command(
        name = "messages",
        sortOptions = false,
        description = "Browse, purge, move, reschedule, search, trace and replay the messages of a running broker.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {
            MessagesBrowseCommand.class,
            MessagesPurgeCommand.class,
            MessagesMoveCommand.class,
            MessagesReplayCommand.class,
            MessagesDelayedCommand.class,
            MessagesRescheduleCommand.class,
            MessagesCancelCommand.class,
            MessagesFindCommand.class,
            MessagesTraceCommand.class
        })
public final class MessagesCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "missing command, expected one of: browse, purge, move, replay, delayed, reschedule, cancel, find, trace");
    }
}
