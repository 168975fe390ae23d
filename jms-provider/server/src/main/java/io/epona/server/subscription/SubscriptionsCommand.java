package io.epona.server.subscription;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Administers durable subscriptions. */
@Command(
        name = "subscriptions",
        sortOptions = false,
        description = "Create durable subscriptions, and move them to another position in their topic's history.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {SubscriptionsCreateCommand.class, SubscriptionsSeekCommand.class})
public final class SubscriptionsCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command, expected one of: create, seek");
    }
}
