package io.epona.server.journal;

import picocli.CommandLine.Command;

/** {@code epona journal}: the journal tools. */
@Command(
        name = "journal",
        description = {
            "Inspect, repair, export or import a broker's journal, or a copy of it.",
            "Except for import, these commands neither lock nor modify the directory, so the broker may be running."
        },
        subcommands = {
            JournalStatsCommand.class,
            JournalVerifyCommand.class,
            JournalDumpCommand.class,
            JournalRepairCommand.class,
            JournalExportCommand.class,
            JournalImportCommand.class
        })
public final class JournalCommand {}
