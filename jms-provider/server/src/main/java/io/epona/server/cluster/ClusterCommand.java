package io.epona.server.cluster;

import picocli.CommandLine.Command;

/** {@code epona cluster}: the cluster tools. */
@Command(
        name = "cluster",
        description = "Inspect and operate a cluster.",
        subcommands = {
            ClusterStatusCommand.class,
            ClusterCanStopCommand.class,
            ClusterStepDownCommand.class,
            ClusterSeedCommand.class,
            ClusterReplaceCommand.class,
            ClusterResizeCommand.class,
            ClusterCancelCommand.class,
            ClusterInspectCommand.class,
            ClusterDetachCommand.class
        })
public final class ClusterCommand {}
