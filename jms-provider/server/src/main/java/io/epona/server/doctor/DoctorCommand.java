package io.epona.server.doctor;

import io.epona.files.FileStatus;
import io.epona.journal.JournalOpenException;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.config.BrokerWorkingDirectory;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.journal.JournalHealth;
import io.epona.server.monitor.HealthFinding;
import io.epona.server.monitor.TerminalReport;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code epona doctor}: checks a broker's environment. */
@Command(
        name = "doctor",
        description = {
            "Check a broker's environment for problems, and suggest fixes.",
            "Checks the disk, clock, system limits, configuration, journal and ports, and changes nothing.",
            "The broker may be running. On a cluster node, also probes the ports of the other members."
        },
        exitCodeList = {"0:no problems found", "1:failed; see standard error", "2:usage error", "4:problems found"})
public final class DoctorCommand implements Callable<Integer> {
    /** The clock skew to tolerate between synchronized machines. */
    private static final Duration CLOCK_SKEW_TOLERANCE = Duration.ofSeconds(5);

    private static final String JOURNAL = "journal";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration file of the broker (default: the environment variable EPONA_CONFIG).")
    private Path configFile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory (default: from the configuration, otherwise epona-data).")
    private Path data;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = {
                "Working directory of the broker, against which relative paths in its configuration are resolved",
                "(default: that of a broker running with this configuration, otherwise the current directory)."
            })
    private Path directory;

    @Option(names = "--quick", description = "Skip the journal check, which is slow for a large journal.")
    private boolean isQuick;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    private final DoctorReport report = new DoctorReport();

    @Override
    public Integer call() throws IOException {
        logging.apply(LogLevel.ERROR);
        Instant now = InstantSource.system().instant();
        try {
            ServerConfiguration configuration = ServerConfiguration.read(configFile);
            SettingsCheck.reportWarnings(configuration, report);
            if (configuration.file().isPresent() || directory != null) {
                Path start = BrokerWorkingDirectory.of(configuration.file().orElse(null), directory);
                report.addFact("startDirectory", start);
                configuration.resolvePathsAgainst(start);
            }
            examine(configuration.override(ConfigKey.DATA, data), now);
        } catch (ConfigException e) {
            report.addFinding(
                    "settings",
                    "are invalid: " + CommandErrorReporter.cause(e),
                    "correct them and run this command again");
        }
        print(spec.commandLine().getOut());
        return report.findings().isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private void examine(ServerConfiguration configuration, Instant now) throws IOException {
        Optional<Long> broker = Optional.empty();
        if (!configuration.flag(ConfigKey.MEMORY)) {
            Path directory =
                    Path.of(configuration.text(ConfigKey.DATA)).toAbsolutePath().normalize();
            Path journal = directory.resolve(JOURNAL);
            DiskCheck.run(directory, configuration.number(ConfigKey.SEGMENT_LENGTH), report);
            FileModeCheck.run(directory, report);
            try {
                broker = BrokerPidLookup.pid(journal);
                if (FileStatus.isDirectory(journal) && !isQuick) {
                    examine(journal, now);
                }
            } catch (IOException e) {
                report.addFinding(
                        JOURNAL,
                        "cannot be examined: " + CommandErrorReporter.cause(e),
                        "run this command as the broker's user, and check the system log");
            }
        }
        report.addFact("brokerPid", broker.orElse(null));
        new SystemCheck(Path.of("/"), broker.map(String::valueOf).orElse("self"), report)
                .run(
                        configuration.integer(ConfigKey.MAX_CONNECTIONS),
                        Runtime.getRuntime().maxMemory());
        new SettingsCheck(configuration, report).run(broker.isPresent(), now);
        if (configuration.has(ConfigKey.CLUSTER_MEMBERS)) {
            new ClusterCheck(Path.of("/"), report).run(configuration, now);
        }
    }

    private void examine(Path journal, Instant now) {
        try {
            JournalHealth health = JournalHealth.of(journal, spec.commandLine().getErr());
            report.addFact("journalBytes", health.length());
            report.addFact("journalNeededBytes", health.neededLength());
            report.addFact("journalMessages", health.messages());
            if (health.damageCount() > 0) {
                report.addFinding(
                        JOURNAL,
                        "is damaged: places=" + health.damageCount(),
                        "for details, run epona journal verify " + journal);
            }
            Duration ahead = Duration.between(now, health.lastWritten());
            if (ahead.compareTo(CLOCK_SKEW_TOLERANCE) > 0) {
                report.addFinding(
                        "clock",
                        "is behind the last timestamp in the journal: seconds=" + ahead.toSeconds(),
                        "correct the clock before starting the broker, or messages will expire late");
            }
        } catch (IOException | JournalOpenException e) {
            report.addFinding(
                    JOURNAL,
                    "cannot be read: " + CommandErrorReporter.rootCause(e),
                    "run epona journal verify " + journal);
        }
    }

    private void print(PrintWriter out) {
        if (isJson) {
            out.println(JsonWriter.of(report.row()));
        } else if (StandardStreams.of(spec).isOutTerminal()) {
            TerminalReport terminal = new TerminalReport(out);
            terminal.printVerdict(report.findings(), report.warnings());
            terminal.printFacts(report.facts());
        } else {
            CliTextTable table = new CliTextTable("SEEN", "");
            report.facts().forEach(table::add);
            table.lines().forEach(out::println);
            report.findings().forEach(finding -> out.println(finding.line()));
            out.flush();
            PrintWriter err = spec.commandLine().getErr();
            for (HealthFinding warning : report.warnings()) {
                err.println("warning: " + warning.subject() + " " + warning.problem() + "; " + warning.remedy());
            }
            err.flush();
        }
        out.flush();
    }
}
