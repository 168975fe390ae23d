package io.epona.server.journal;

import io.epona.journal.JournalFailedException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.InterruptHook;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.tools.transfer.InvalidImportException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Copies an export file to an import target, until the input ends or an error occurs. Single use; one thread. */
final class ExportFileImporter {
    private static final int PROGRESS_INTERVAL = 1024;

    private final ExportFileSurvey survey;
    private final PrintWriter err;
    private final MessageProgressMeter progress;
    private MessageImportTarget target;
    /** Null until the import starts to change the target. */
    private ExportFileReader source;

    private long shownCount;
    private Exception failure;

    /** Opens a journal, or connects to a broker. */
    interface TargetFactory {
        MessageImportTarget open() throws CommandFailedException, IOException, JMSException;
    }

    ExportFileImporter(ExportFile file, PrintWriter err) throws IOException {
        this.survey = new ExportFileSurvey(file);
        this.err = err;
        this.progress = new MessageProgressMeter(err, "imported");
    }

    /** Opens the target only for a valid file, so that an invalid one does not leave a new journal behind. */
    void run(TargetFactory targets) throws CommandFailedException, IOException, JMSException {
        try {
            survey.run();
        } catch (InvalidImportException e) {
            failure = e;
            return;
        }
        survey.warnings().forEach(err::println);
        target = targets.open();
        InterruptHook interruption = InterruptHook.arm(progress::finish);
        try (MessageImportTarget closed = target) {
            closed.check(survey, err);
            copy();
        } catch (InvalidImportException | IOException | JMSException | JournalFailedException e) {
            failure = e;
        } finally {
            interruption.disarm();
        }
        if (source != null) {
            show();
            progress.finish();
        }
        target.warnings().forEach(err::println);
    }

    private void copy() throws InvalidImportException, IOException, JMSException {
        source = survey.file().newReader();
        progress.start();
        target.begin();
        try {
            for (Map<String, Object> entry = source.nextMessage(); entry != null; entry = source.nextMessage()) {
                target.add(entry);
                if (source.lineNumber() % PROGRESS_INTERVAL == 0) {
                    show();
                }
            }
        } catch (InvalidImportException e) {
            // The lines before the invalid one are still imported.
            target.confirm();
            throw e;
        }
        target.finish();
    }

    private void show() {
        progress.add(target.confirmedCount() - shownCount);
        shownCount = target.confirmedCount();
    }

    /** @throws CommandFailedException if the import failed */
    void requireSuccess() throws CommandFailedException {
        if (failure != null) {
            throw new CommandFailedException(
                    CliExitCode.FAILED, outcome() + "cause=" + CommandErrorReporter.cause(failure), failure);
        }
    }

    private String outcome() {
        if (source == null) {
            return "nothing was imported: " + (failedLine() == null ? "" : "line=" + failedLine() + " ");
        }
        return (failure instanceof InvalidImportException
                        ? "import stopped at an invalid line: line="
                        : "import is incomplete: nearLine=")
                + failedLine() + " imported=" + target.confirmedCount() + " ";
    }

    /** Returns null if no line is at fault. */
    private Long failedLine() {
        if (failure == null || target != null && source == null) {
            return null;
        }
        return source == null ? survey.lineNumber() : source.lineNumber();
    }

    Map<String, Object> summary() {
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("ok", failure == null);
        summary.put("imported", target == null ? 0 : target.confirmedCount());
        summary.put("leftOut", target == null ? 0 : target.skippedCount());
        summary.put("unknownFields", List.copyOf(survey.unknownFields()));
        summary.put("line", failedLine());
        summary.put("problem", failure == null ? null : CommandErrorReporter.cause(failure));
        return summary;
    }
}
