package io.epona.server.doctor;

import io.epona.journal.JournalOpenException;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.Configuration;
import io.epona.server.config.StartDirectory;
import io.epona.server.journal.JournalHealth;
import io.epona.server.shell.ErrorLine;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.LogOptions;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.Json;
import io.epona.server.text.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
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
        sortOptions = false,
        description = {
            "Check a broker's environment for problems, and suggest fixes.",
            "Checks the disk, clock, system limits, configuration, journal and ports, and changes nothing.",
            "The broker may be running. On a cluster node, also probes the ports of the other members."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:no problems found",
            "1:failed; see standard error",
            "2:usage error",
            "4:problems found"
        })
public final class DoctorCommand implements Callable<Integer>, Verbose {
    /** The clock skew to tolerate between synchronized machines. */
    private static final Duration UNSURE = Duration.ofSeconds(5);

    private static final String JOURNAL = "journal";

    @Spec
    private CommandSpec spec;

    @Option(names = "--config", paramLabel = "FILE", description = "Configuration file of the broker (default: none).")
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
    private LogOptions log;

    private final Examination examination = new Examination();

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws IOException {
        log.apply(LogLevel.ERROR);
        Instant now = InstantSource.system().instant();
        try {
            Configuration configuration =
                    configFile == null ? Configuration.defaults() : Configuration.read(configFile);
            if (configFile != null) {
                Path start = StartDirectory.of(configFile, directory);
                examination.note("startDirectory", start);
                configuration.startIn(start);
            }
            examine(configuration.override(ConfigKey.DATA, data), now);
        } catch (ConfigException e) {
            examination.add("settings", "are invalid: " + ErrorLine.cause(e), "correct them and run this command again");
        }
        print(spec.commandLine().getOut());
        return examination.findings().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private void examine(Configuration configuration, Instant now) throws IOException {
        Optional<Long> broker = Optional.empty();
        if (!configuration.flag(ConfigKey.MEMORY)) {
            Path directory =
                    Path.of(configuration.text(ConfigKey.DATA)).toAbsolutePath().normalize();
            Path journal = directory.resolve(JOURNAL);
            broker = RunningBroker.pid(journal);
            DiskCheck.run(directory, configuration.number(ConfigKey.SEGMENT_LENGTH), examination);
            if (Files.isDirectory(journal) && !isQuick) {
                examine(journal, now);
            }
        }
        examination.note("brokerPid", broker.orElse(null));
        new SystemCheck(Path.of("/"), broker.map(String::valueOf).orElse("self"), examination)
                .run(
                        configuration.integer(ConfigKey.MAX_CONNECTIONS),
                        Runtime.getRuntime().maxMemory());
        new SettingsCheck(configuration, examination).run(broker.isPresent(), now);
        if (configuration.has(ConfigKey.CLUSTER_MEMBERS)) {
            new ClusterCheck(Path.of("/"), examination).run(configuration, now);
        }
    }

    private void examine(Path journal, Instant now) {
        try {
            JournalHealth health = JournalHealth.of(journal, spec.commandLine().getErr());
            examination.note("journalBytes", health.length());
            examination.note("journalNeededBytes", health.neededLength());
            examination.note("journalMessages", health.messages());
            if (health.damagedPlaces() > 0) {
                examination.add(
                        JOURNAL,
                        "is damaged: places=" + health.damagedPlaces(),
                        "for details, run epona journal verify " + journal);
            }
            Duration ahead = Duration.between(now, health.lastWritten());
            if (ahead.compareTo(UNSURE) > 0) {
                examination.add(
                        "clock",
                        "is behind the last timestamp in the journal: seconds=" + ahead.toSeconds(),
                        "correct the clock before starting the broker, or messages will expire late");
            }
        } catch (IOException | JournalOpenException e) {
            examination.add(
                    JOURNAL, "cannot be read: " + ErrorLine.rootCause(e), "run epona journal verify " + journal);
        }
    }

    private void print(PrintWriter out) {
        if (isJson) {
            Map<String, Object> fields = new LinkedHashMap<>(examination.facts());
            fields.put(
                    "findings",
                    examination.findings().stream()
                            .map(finding -> finding.fields())
                            .toList());
            out.println(Json.of(fields));
        } else {
            Table table = new Table("SEEN", "");
            examination.facts().forEach(table::add);
            table.lines().forEach(out::println);
            examination.findings().forEach(finding -> out.println(finding.line()));
        }
        out.flush();
    }
}
