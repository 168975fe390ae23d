package io.epona.server.journal;

import io.epona.journal.JournalEndState;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import io.epona.tools.inspect.IntactJournalGroupReader;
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
        description = "Show segment counts, records per type, messages per queue, and the live share of the journal.",
        exitCodeList = {
            "0:all records counted (a torn tail is not an error)",
            "1:failed, or the journal is damaged and only the intact records were counted",
            "2:usage error"
        })
final class JournalStatsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalToolOptions options;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        PrintWriter err = spec.commandLine().getErr();
        try (OfflineJournal journal = options.open(err)) {
            return print(journal.inspect(), err);
        }
    }

    private int print(ReadOnlyJournalInspector inspection, PrintWriter err) throws IOException {
        JournalScanProgress progress = new JournalScanProgress(err, inspection);
        IntactJournalGroupReader groups = new IntactJournalGroupReader(inspection);
        JournalStatistics statistics = groups.read(() -> new JournalStatistics(progress));
        JournalEndState end = groups.end();
        groups.site().warning().ifPresent(err::println);
        try (statistics;
                PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            JournalStatisticsReport report = JournalStatisticsReport.of(inspection, statistics, end);
            if (options.isJson()) {
                out.println(JsonWriter.of(report));
            } else {
                report.lines().forEach(out::println);
            }
        }
        if (statistics.damageCount() > 0) {
            err.println("damaged: places=" + statistics.damageCount() + "; see epona journal verify");
        }
        return statistics.damageCount() > 0 ? CliExitCode.FAILED : CliExitCode.OK;
    }
}
