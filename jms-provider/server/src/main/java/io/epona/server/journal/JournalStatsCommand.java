package io.epona.server.journal;

import io.epona.broker.inspect.WholeGroups;
import io.epona.journal.JournalEnd;
import io.epona.journal.JournalInspection;
import io.epona.journal.JournalOpenException;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.LogOptions;
import io.epona.server.shell.StandardStreams;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints journal statistics. */
@Command(
        name = "stats",
        sortOptions = false,
        description = "Show segment counts, records per type, messages per queue, and the live share of the journal.",
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all records counted (a torn tail is not an error)",
            "1:failed, or the journal is damaged and only the intact records were counted",
            "2:usage error"
        })
final class JournalStatsCommand implements Callable<Integer>, Verbose {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalSource source;

    @Mixin
    private LogOptions log;

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, IOException, JournalOpenException {
        log.apply(LogLevel.WARN);
        JournalInspection inspection = source.open();
        PrintWriter err = spec.commandLine().getErr();
        ReadProgress progress = new ReadProgress(err, inspection);
        WholeGroups groups = new WholeGroups(inspection);
        JournalStatistics statistics = groups.read(() -> new JournalStatistics(progress));
        JournalEnd end = groups.end();
        try (PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            StatisticsReport report = new StatisticsReport(inspection, statistics, end);
            if (source.isJson()) {
                out.println(Json.of(report.fields()));
            } else {
                report.lines().forEach(out::println);
            }
        }
        if (statistics.damageCount() > 0) {
            err.println("damaged: places=" + statistics.damageCount() + "; see epona journal verify");
        }
        return statistics.damageCount() > 0 ? ExitCode.FAILED : ExitCode.OK;
    }
}
