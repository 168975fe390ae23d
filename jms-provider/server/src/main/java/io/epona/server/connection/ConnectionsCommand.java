package io.epona.server.connection;

import picocli.CommandLine.Command;

/** {@code epona connections}: lists and closes client connections. */
@Command(
        name = "connections",
        description = "List and close client connections.",
        subcommands = {ConnectionsListCommand.class, ConnectionsCloseCommand.class})
public final class ConnectionsCommand {}
