package io.epona.server.cluster;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona cluster}: the cluster tools. */
@Command(
        name = "cluster",
        sortOptions = false,
        description = "Inspect and operate a cluster.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {
            ClusterStatusCommand.class,
            ClusterCanStopCommand.class,
            ClusterStepDownCommand.class,
            ClusterDetachCommand.class
        })
public final class ClusterCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "missing command, expected one of: "
                        + String.join(", ", spec.subcommands().keySet()));
    }
}
