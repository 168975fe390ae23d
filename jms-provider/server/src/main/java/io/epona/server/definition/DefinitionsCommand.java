package io.epona.server.definition;

import picocli.CommandLine.Command;

/** {@code epona definitions}. */
@Command(
        name = "definitions",
        description = "Export or apply destinations, durable subscriptions and schedules as JSON.",
        subcommands = {DefinitionsExportCommand.class, DefinitionsApplyCommand.class})
public final class DefinitionsCommand {}
