package io.epona.server.journal;

import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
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

/** Verifies a journal. */
@Command(
        name = "verify",
        description = {
            "Verify every checksum in a journal, and report each damaged region with the data that it affects.",
            "Then runs recovery in read-only mode and audits the result.",
            "A torn tail (an incomplete last write) does not count as damage."
        },
        exitCodeList = {
            "0:no durable data is damaged",
            "1:data is damaged or missing, or the journal could not be read",
            "2:usage error"
        })
final class JournalVerifyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalToolOptions options;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        try (OfflineJournal journal = options.open(spec.commandLine().getErr());
                PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            return verify(journal, out);
        }
    }

    private int verify(OfflineJournal journal, PrintWriter out) throws IOException, JournalOpenException {
        ReadOnlyJournalInspector inspection;
        try {
            inspection = journal.inspect();
        } catch (JournalCorruptException e) {
            printUnreadable(e, out);
            return CliExitCode.FAILED;
        }
        JournalScanProgress progress =
                new JournalScanProgress(spec.commandLine().getErr(), inspection);
        IntactJournalGroupReader groups = new IntactJournalGroupReader(inspection);
        try (JournalVerification verification = groups.read(() -> new JournalVerification(progress))) {
            JournalVerifyReport report =
                    JournalVerifyReport.of(verification, groups.end(), inspection, journal.segments());
            groups.site().warning().ifPresent(spec.commandLine().getErr()::println);
            if (options.isJson()) {
                out.println(JsonWriter.of(report));
            } else {
                report.lines().forEach(out::println);
            }
            return report.isOk() ? CliExitCode.OK : CliExitCode.FAILED;
        }
    }

    /** A segment with a damaged header cannot be read, and the other segments cannot be ordered without it. */
    private void printUnreadable(JournalCorruptException e, PrintWriter out) {
        if (options.isJson()) {
            DamageRow damage =
                    new DamageRow(e.file(), e.offset(), e.position(), e.position(), CommandErrorReporter.cause(e));
            out.println(JsonWriter.of(new JournalVerifyReport.Unreadable(damage)));
        } else {
            out.println(CommandErrorReporter.cause(e));
            out.println(
                    "DAMAGED: no record was read, because the segments do not form a contiguous log; see epona journal repair");
        }
    }
}
