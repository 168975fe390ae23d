package io.epona.server.journal;

import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.NewDirectoryCheck;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import io.epona.tools.site.LossReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona site loss-report}: reads the journal of a former primary. */
@Command(
        name = "loss-report",
        description = {
            "Export the messages that a forced promotion has lost, and list those that are delivered again.",
            "DIR belongs to the former primary, and is only read. Load lost.jsonl with epona journal import --once."
        },
        exitCodeList = {
            "0:the report is exact for this DIR and mark",
            "1:no report; see standard error",
            "2:usage error",
            "4:a part of the report is inexact; standard error says which"
        })
public final class LossReportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalToolOptions options;

    @Option(
            names = "--to",
            paramLabel = "REPORT",
            description = "Write the files into this missing or empty directory (default: only count).")
    private Path target;

    @Option(
            names = "--mark",
            paramLabel = "N",
            description = "The new primary's forcedMark, if this site has not met it.")
    private Long mark;

    @Option(
            names = "--new-site",
            paramLabel = "DATA",
            description =
                    "The new primary's data directory, or a copy. It gives the mark, dropped records, and what is imported already.")
    private Path newSite;

    @Option(
            names = "--other-shard",
            paramLabel = "DIR[=DATA|=N]",
            description =
                    "Another shard of the old site, with its --new-site or --mark, to follow moved messages. Repeat it for each.")
    private List<String> otherShards = new ArrayList<>();

    @Mixin
    private LoggingOptions logging;

    private final List<OfflineJournal> opened = new ArrayList<>();

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        if (mark != null && mark < 1) {
            throw new ParameterException(spec.commandLine(), "--mark must be at least 1: value=" + mark);
        }
        try {
            return report();
        } finally {
            CloseHelper.closeAll(opened);
        }
    }

    private Path open(Path directory) throws CommandFailedException, IOException {
        PrintWriter err = spec.commandLine().getErr();
        OfflineJournal journal = OfflineJournal.open(JournalDirectoryParameter.journalOf(directory), err);
        opened.add(journal);
        return journal.segments();
    }

    private int report() throws CommandFailedException, IOException, JournalOpenException {
        Path oldJournal = open(options.directory());
        Path newJournal = newSite == null ? null : open(newSite);
        List<LossReport.Journals> others = new ArrayList<>();
        for (String each : otherShards) {
            others.add(parseShard(each));
        }
        if (target != null) {
            NewDirectoryCheck.rejectMisread(target);
        }
        try (LossReportFiles files = new LossReportFiles(target);
                PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            LossReport.Summary summary = LossReport.write(
                    new LossReport.Journals(oldJournal, newJournal, mark == null ? 0 : mark),
                    others,
                    opened.stream().flatMap(each -> each.problem().stream()).toList(),
                    files,
                    warning -> spec.commandLine().getErr().println("warning: " + warning),
                    InstantSource.system().millis());
            files.finish();
            Map<String, Object> counts = new LinkedHashMap<>(summary.toMap());
            counts.remove("inexact");
            out.println(options.isJson() ? JsonWriter.of(summary) : KeyValueFormat.of(counts));
            summary.inexact().forEach(note -> spec.commandLine().getErr().println("inexact: " + note));
            return summary.inexact().isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
        }
    }

    private LossReport.Journals parseShard(String value) throws CommandFailedException, IOException {
        List<String> parts = List.of(value.split("=", 2));
        if (parts.contains("")) {
            throw new ParameterException(
                    spec.commandLine(), "--other-shard must be DIR, DIR=DATA or DIR=N: value=" + value);
        }
        Path oldJournal = open(Path.of(parts.get(0)));
        if (parts.size() == 1) {
            return new LossReport.Journals(oldJournal, null, 0);
        }
        return parts.get(1).matches("\\d{1,18}")
                ? new LossReport.Journals(oldJournal, null, Long.parseLong(parts.get(1)))
                : new LossReport.Journals(oldJournal, open(Path.of(parts.get(1))), 0);
    }
}
