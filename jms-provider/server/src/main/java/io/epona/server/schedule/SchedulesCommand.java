package io.epona.server.schedule;

import picocli.CommandLine.Command;

/** Administers schedules. */
@Command(
        name = "schedules",
        description = "Manage cron schedules, on which the broker sends recurring messages.",
        subcommands = {SchedulesCreateCommand.class, SchedulesListCommand.class, SchedulesDeleteCommand.class})
public final class SchedulesCommand {}
