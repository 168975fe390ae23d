package io.epona.server.journal;

import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CliLoggingOptions;
import io.epona.server.shell.CliStandardStreams;
import io.epona.server.shell.CliVersionProvider;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.shell.VerboseCommand;
import io.epona.server.text.CliMessageBodySource;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Imports exported messages. */
@Command(
        name = "import",
        sortOptions = false,
        description = {
            "Import the output of epona journal export from standard input.",
            "With DIR, writes the messages unchanged, apart from their numbers, to the journal of a stopped broker.",
            "With --url, sends them: they get new IDs and timestamps, and topic messages go to all current subscribers."
        },
        versionProvider = CliVersionProvider.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all messages imported and durable",
            "1:import incomplete; standard error gives the line",
            "2:usage error"
        })
final class JournalImportCommand implements Callable<Integer>, VerboseCommand {
    @Spec
    private CommandSpec spec;

    @ArgGroup(multiplicity = "1")
    private ImportTargetOptions where;

    @Option(names = "--file", paramLabel = "FILE", description = "Read from this file instead of standard input.")
    private Path file;

    @Option(
            names = "--from-line",
            paramLabel = "N",
            defaultValue = "2",
            description = "First line to import; the header is line 1 (default: ${DEFAULT-VALUE}).")
    private long fromLine;

    @Option(names = "--json", description = "Print the summary as JSON.")
    private boolean isJson;

    @Mixin
    private CliLoggingOptions log;

    private static final class ImportTargetOptions {
        @Parameters(paramLabel = "DIR", description = "Data directory of a stopped broker; created if missing.")
        private Path directory;

        @Option(names = "--url", paramLabel = "URL", description = "Send the messages to this running broker instead.")
        private String url;
    }

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws CommandFailedException, IOException, JMSException {
        log.apply(LogLevel.WARN);
        if (fromLine < 2) {
            throw new ParameterException(spec.commandLine(), "--from-line must be at least 2: value=" + fromLine);
        }
        PrintWriter err = spec.commandLine().getErr();
        // Open the source first, so that a missing file does not leave a new journal behind.
        try (ExportFileReader source = source()) {
            ExportFileImporter messages =
                    new ExportFileImporter(source, fromLine, new MessageProgressMeter(err, "imported"));
            messages.readHeader();
            boolean isDone = importTo(messages);
            messages.warnings().forEach(err::println);
            try (PrintWriter out = CliStandardStreams.of(spec).bufferedOut()) {
                Map<String, Object> summary = messages.summary();
                out.println(isJson ? JsonWriter.of(summary) : KeyValueFormat.of(summary));
            }
            if (!isDone) {
                throw new CommandFailedException(CliExitCode.FAILED, messages.problem(), messages.failure());
            }
            return CliExitCode.OK;
        }
    }

    private ExportFileReader source() throws IOException {
        return new ExportFileReader(
                file == null
                        ? CliMessageBodySource.input(CliStandardStreams.of(spec).in())
                        : CliMessageBodySource.file(file));
    }

    private boolean importTo(ExportFileImporter messages) throws CommandFailedException, IOException, JMSException {
        MessageImportTarget target = where.directory == null
                ? BrokerImportTarget.connect(where.url, InstantSource.system())
                : JournalImportTarget.open(where.directory);
        return messages.run(target);
    }
}
