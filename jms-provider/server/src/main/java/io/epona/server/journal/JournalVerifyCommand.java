package io.epona.server.journal;

import io.epona.journal.JournalCheckpoint;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.inspect.OfflineConsistencyCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
        try (PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            return verify(out);
        }
    }

    private int verify(PrintWriter out) throws CommandFailedException, IOException, JournalOpenException {
        ReadOnlyJournalInspector inspection;
        try {
            inspection = options.open();
        } catch (JournalCorruptException e) {
            printUnreadable(e, out);
            return CliExitCode.FAILED;
        }
        JournalScanProgress progress =
                new JournalScanProgress(spec.commandLine().getErr(), inspection);
        IntactJournalGroupReader groups = new IntactJournalGroupReader(inspection);
        try (JournalVerification verification = groups.read(() -> new JournalVerification(progress))) {
            return conclude(verification, groups.end(), inspection, out);
        }
    }

    private int conclude(
            JournalVerification verification, JournalEndState end, ReadOnlyJournalInspector inspection, PrintWriter out)
            throws CommandFailedException, IOException {
        Optional<JournalCheckpoint> checkpoint = inspection.checkpoint();
        // Skip the audit if there is damage: the findings are more detailed than a recovery error.
        OfflineConsistencyCheck audit = verification.findings().isEmpty()
                ? verification.audit(options.path())
                : new OfflineConsistencyCheck(false, List.of());
        boolean isOk = verification.findings().isEmpty()
                && verification.damagedMessages().isEmpty()
                && audit.problems().isEmpty()
                && !checkpoint.map(JournalCheckpoint::isDamaged).orElse(false);
        if (options.isJson()) {
            Map<String, Object> report = report(verification, end, inspection);
            report.put("ok", isOk);
            report.put("checkpoint", checkpoint.map(JournalReportFormat::of).orElse(null));
            report.put("isAudited", audit.isConclusive());
            report.put("audit", audit.problems());
            out.println(JsonWriter.of(report));
        } else {
            print(verification, audit, end, inspection, out);
            checkpoint.ifPresent(found -> out.println(JournalReportFormat.line(found)));
        }
        return isOk ? CliExitCode.OK : CliExitCode.FAILED;
    }

    /** A segment with a damaged header cannot be read, and the other segments cannot be ordered without it. */
    private void printUnreadable(JournalCorruptException e, PrintWriter out) {
        if (options.isJson()) {
            JournalDamagedRange damage = new JournalDamagedRange(
                    CommandErrorReporter.cause(e), e.file(), e.offset(), e.position(), e.position());
            Map<String, Object> report = new LinkedHashMap<>();
            report.put("ok", false);
            report.put("isReadable", false);
            report.put("damage", List.of(JournalReportFormat.of(damage)));
            out.println(JsonWriter.of(report));
        } else {
            out.println(CommandErrorReporter.cause(e));
            out.println(
                    "DAMAGED: no record was read, because the segments do not form a contiguous log; see epona journal repair");
        }
    }

    private static Map<String, Object> report(
            JournalVerification verification, JournalEndState end, ReadOnlyJournalInspector inspection) {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("ok", true);
        report.put("isReadable", true);
        report.put("segments", inspection.segments().size());
        report.put("records", verification.recordCount());
        report.put("batches", verification.batchCount());
        report.put(
                "damage",
                verification.findings().stream()
                        .map(region -> region.fields(verification.content(), Set.of()))
                        .toList());
        report.put("damagedMessages", verification.damagedMessages());
        report.put("end", JournalReportFormat.of(end, inspection));
        return report;
    }

    private static void print(
            JournalVerification verification,
            OfflineConsistencyCheck audit,
            JournalEndState end,
            ReadOnlyJournalInspector inspection,
            PrintWriter out) {
        for (DamagedJournalRegion region : verification.findings()) {
            region.lines(verification.content(), Set.of()).forEach(out::println);
        }
        verification
                .damagedMessages()
                .forEach(position -> out.println("message fails its checksum: position=" + position));
        if (JournalReportFormat.isTorn(end)) {
            out.println(JournalReportFormat.tornTail(end, inspection));
        }
        audit.problems().forEach(problem -> out.println("audit: " + problem));
        if (!audit.isConclusive() && verification.findings().isEmpty()) {
            out.println("audit: skipped, because a running broker kept changing the journal");
        }
        int damageCount = verification.findings().size()
                + verification.damagedMessages().size()
                + audit.problems().size();
        out.println((damageCount == 0 ? "OK: " : "DAMAGED: places=" + damageCount + " ") + "segments="
                + inspection.segments().size() + " records=" + verification.recordCount() + " batches="
                + verification.batchCount() + " endPosition=" + end.position());
    }
}
