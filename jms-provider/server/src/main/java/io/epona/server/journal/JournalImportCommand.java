package io.epona.server.journal;

import io.epona.server.shell.BrokerLogin;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.NewDirectoryCheck;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Imports an export. */
@Command(
        name = "import",
        description = {
            "Import the output of epona journal export from standard input.",
            "With DIR, writes everything to the journal of a stopped broker, or to a new one.",
            "With --url, applies the definitions and sends the messages, after listing what a client cannot reproduce."
        },
        exitCodeList = {
            "0:everything is imported and durable",
            "1:nothing was imported, the import is incomplete, or a limit dropped messages; standard error says which",
            "2:usage error"
        })
final class JournalImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @ArgGroup
    private ImportTargetOptions importTargetOptions;

    @Option(names = "--file", paramLabel = "FILE", description = "Read from this file instead of standard input.")
    private Path file;

    @Option(
            names = "--from-line",
            paramLabel = "N",
            defaultValue = "2",
            description = "Skip the messages before this line; the header is line 1 (default: ${DEFAULT-VALUE}).")
    private long fromLine;

    @Option(
            names = "--messages-only",
            description = "Import only the queued messages: no definitions, XA branches or consumed messages.")
    private boolean isMessagesOnly;

    @Option(
            names = "--once",
            description =
                    "Record the progress in the broker, and skip what an earlier --once has imported of the same file.")
    private boolean isOnce;

    @Option(names = "--json", description = "Print the summary as JSON.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    private static final class ImportTargetOptions {
        @Parameters(paramLabel = "DIR", description = "Data directory of a stopped broker; created if missing.")
        private Path directory;

        @ArgGroup(exclusive = false)
        private RunningBrokerOptions broker;
    }

    private static final class RunningBrokerOptions {
        @Option(
                names = "--url",
                paramLabel = "URL",
                description = "Import into this running broker instead (default without DIR: EPONA_URL).")
        private String url;

        @Option(
                names = "--user",
                paramLabel = "NAME",
                description = {
                    "User name (default: the environment variable EPONA_USER).",
                    "The password is read from --password-file, the environment variable EPONA_PASSWORD, or a prompt."
                })
        private String user;

        @Option(
                names = "--password-file",
                paramLabel = "FILE",
                description = "Read the password from the first line of this file.")
        private Path passwordFile;

        @Option(
                names = "--allow-differences",
                description = "Import even if the result will differ from the source, as listed on standard error.")
        private boolean allowsDifferences;

        @Option(
                names = "--exact-targets",
                description = "Give a topic message only to the subscriptions that had it, and apply no routes"
                        + " (default for the files of a loss report).")
        private boolean wantsExactTargets;
    }

    @Override
    public Integer call() throws CommandFailedException, IOException, JMSException {
        if (fromLine < 2) {
            throw new ParameterException(spec.commandLine(), "--from-line must be at least 2: value=" + fromLine);
        }
        if (isOnce && fromLine > 2) {
            throw new ParameterException(spec.commandLine(), "--once continues by itself, omit --from-line");
        }
        StandardStreams streams = StandardStreams.of(spec);
        ExportFileImporter.TargetFactory target = target();
        try (ExportFile source = ExportFile.open(file, streams.in(), fromLine, isMessagesOnly);
                PrintWriter out = streams.bufferedOut()) {
            ExportFileImporter importer =
                    new ExportFileImporter(source, spec.commandLine().getErr());
            importer.run(target);
            out.println(isJson ? JsonWriter.of(importer.summary()) : KeyValueFormat.of(importer.summary()));
            importer.requireSuccess();
            return CliExitCode.OK;
        }
    }

    private ExportFileImporter.TargetFactory target() throws CommandFailedException, IOException {
        if (importTargetOptions != null && importTargetOptions.directory != null) {
            NewDirectoryCheck.rejectMisread(importTargetOptions.directory);
            return survey ->
                    JournalImportTarget.open(importTargetOptions.directory, survey, isOnce, InstantSource.system());
        }
        RunningBrokerOptions broker =
                importTargetOptions == null ? new RunningBrokerOptions() : importTargetOptions.broker;
        String url = Optional.ofNullable(broker.url)
                .or(BrokerLoginOptions::environmentUrl)
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(), "missing target: give DIR or --url, or set EPONA_URL"));
        String user = BrokerLoginOptions.user(broker.user, broker.passwordFile);
        BrokerLogin login = BrokerLogin.of(url, user, BrokerLoginOptions.password(user, broker.passwordFile));
        return survey -> new BrokerImportTarget(
                login,
                broker.allowsDifferences,
                broker.wantsExactTargets,
                isOnce ? new ImportProgress(login, survey.file().digest()) : null,
                InstantSource.system());
    }
}
