package io.epona.server.journal;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona journal}: the journal tools. */
@Command(
        name = "journal",
        sortOptions = false,
        description = {
            "Inspect, repair, export or import a broker's journal, or a copy of it.",
            "Except for import, these commands neither lock nor modify the directory, so the broker may be running."
        },
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {
            JournalStatsCommand.class,
            JournalVerifyCommand.class,
            JournalDumpCommand.class,
            JournalRepairCommand.class,
            JournalExportCommand.class,
            JournalImportCommand.class
        })
public final class JournalCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "missing command, expected one of: stats, verify, dump, repair, export, import");
    }
}
