package io.epona.server.journal;

import io.epona.journal.JournalOpenException;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CliLoggingOptions;
import io.epona.server.shell.CliStandardStreams;
import io.epona.server.shell.CliVersionProvider;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.VerboseCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Exports the messages of queues and durable subscriptions. */
@Command(
        name = "export",
        sortOptions = false,
        description = {
            "Export the persistent messages of queues and durable subscriptions, one JSON object per line.",
            "Use epona journal import to load the output."
        },
        versionProvider = CliVersionProvider.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all messages exported",
            "1:failed, or records are damaged or unknown and only the readable messages were exported",
            "2:usage error"
        })
final class JournalExportCommand implements Callable<Integer>, VerboseCommand {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalDirectoryParameter directory;

    @Mixin
    private ExportFilterOptions selection;

    @Mixin
    private CliLoggingOptions log;

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        log.apply(LogLevel.WARN);
        PrintWriter err = spec.commandLine().getErr();
        try (PrintWriter out = CliStandardStreams.of(spec).bufferedOut()) {
            boolean isComplete = new JournalExport(directory.path(), selection, out, err).run();
            return isComplete ? CliExitCode.OK : CliExitCode.FAILED;
        }
    }
}
