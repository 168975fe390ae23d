package io.epona.server.destination;

import picocli.CommandLine.Command;

/** Administers queues and topics. */
@Command(
        name = "destinations",
        description = "List, create, configure, pause and delete the queues and topics of a running broker.",
        subcommands = {
            DestinationsListCommand.class,
            DestinationsCreateCommand.class,
            DestinationsSetCommand.class,
            DestinationsPauseCommand.class,
            DestinationsResumeCommand.class,
            DestinationsDeleteCommand.class,
            DestinationsStatsCommand.class
        })
public final class DestinationsCommand {}
