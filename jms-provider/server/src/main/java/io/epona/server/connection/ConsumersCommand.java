package io.epona.server.connection;

import picocli.CommandLine.Command;

/** {@code epona consumers}: lists consumers. */
@Command(name = "consumers", description = "List the consumers of a broker.", subcommands = ConsumersListCommand.class)
public final class ConsumersCommand {}
