package io.epona.server.journal;

import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.InterruptHook;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.ImportCursor;
import io.epona.tools.transfer.InvalidImportException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Copies an export file to an import target, until the input ends or an error occurs. Single use; one thread. */
final class ExportFileImporter {
    private static final int PROGRESS_INTERVAL = 1024;
    private static final long INTERRUPTION_TIMEOUT_S = 10;

    private final ExportFileSurvey survey;
    private final PrintWriter err;
    private final MessageProgressMeter progress;
    private boolean isSurveyed;
    private MessageImportTarget target;
    /** Null until the import starts to change the target. */
    private ExportFileReader source;

    private long shownCount;
    private Exception failure;
    /** The line after the last one that the target has taken. */
    private long nextLine;
    /** All messages before this line are confirmed or skipped. The shutdown hook reads it. */
    private volatile long resumeLine;

    private volatile boolean isInterrupted;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Opens a journal, or connects to a broker. */
    interface TargetFactory {
        MessageImportTarget open(ExportFileSurvey survey)
                throws CommandFailedException, InvalidImportException, IOException, JMSException;
    }

    ExportFileImporter(ExportFile file, PrintWriter err) throws IOException {
        this.survey = new ExportFileSurvey(file);
        this.err = err;
        this.progress = new MessageProgressMeter(err, "imported");
        nextLine = file.fromLine();
        resumeLine = nextLine;
    }

    /** Opens the target only for a valid file, so that an invalid one does not leave a new journal behind. */
    void run(TargetFactory targets) throws CommandFailedException, IOException, JMSException {
        try {
            survey.run();
            isSurveyed = true;
            survey.warnings().forEach(err::println);
            target = targets.open(survey);
        } catch (InvalidImportException e) {
            failure = e;
            return;
        }
        InterruptHook interruption = InterruptHook.arm(this::onInterrupt);
        try (MessageImportTarget closed = target) {
            checkRepetition();
            closed.check(survey, err);
            copy();
        } catch (InvalidImportException | IOException | JMSException | JournalFailedException e) {
            failure = e;
        } finally {
            noteConfirmed();
            show();
            stopped.complete(null);
            interruption.disarm();
        }
        if (failure == null) {
            failure = target.unacceptedLoss().map(LossException::new).orElse(null);
        }
        if (source != null) {
            progress.finish();
        }
        target.warnings().forEach(err::println);
    }

    /** Any other export may be loaded twice on purpose, but lost messages are missing only once. */
    private void checkRepetition() throws InvalidImportException, IOException, JMSException {
        if (target.isOnce() || survey.lossOrigin().isEmpty()) {
            return;
        }
        DestinationUri queue = ImportCursor.queueOf(survey.file().digest());
        if (target.hasQueue(queue.name())) {
            throw new InvalidImportException("this file was imported with --once before; add --once, or delete the"
                    + " progress queue to import all of its messages again: progress=" + queue);
        }
    }

    /** Runs in the shutdown hook. It lets the import stop between two messages, so that resuming repeats none. */
    private void onInterrupt() {
        isInterrupted = true;
        stopped.completeOnTimeout(null, INTERRUPTION_TIMEOUT_S, TimeUnit.SECONDS)
                .join();
        progress.finish();
        err.println("import was interrupted; " + target.resumeAdvice(resumeLine));
        err.flush();
    }

    private void copy() throws InvalidImportException, IOException, JMSException {
        source = survey.file().newReader();
        progress.start();
        target.begin();
        try {
            for (Map<String, Object> entry = source.nextMessage(); entry != null; entry = source.nextMessage()) {
                add(entry);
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

    private void add(Map<String, Object> entry) throws InvalidImportException, IOException, JMSException {
        if (isInterrupted && !target.isCovered(entry)) {
            target.confirm();
            throw new InterruptedIOException("interrupted by a signal");
        }
        long before = target.confirmedCount();
        target.add(entry, source.lineNumber());
        if (target.confirmedCount() > before) {
            // The target may have confirmed only the earlier messages, while it stored a long body.
            resumeLine = nextLine;
        }
        nextLine = source.lineNumber() + 1;
        noteConfirmed();
    }

    private void noteConfirmed() {
        if (target.isConfirmed()) {
            resumeLine = nextLine;
        }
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
        if (failure instanceof LossException) {
            return "all messages were sent, so do not import them again: imported=" + target.confirmedCount() + " ";
        }
        boolean isDenied = failure instanceof JMSException denial
                && ErrorCode.NOT_AUTHORIZED.label().equals(denial.getErrorCode());
        String remedy = isDenied ? "grant the permission or use another user, then " : "";
        return (failure instanceof InvalidImportException
                        ? "import stopped at an invalid line: line="
                        : "import is incomplete, " + remedy + target.resumeAdvice(resumeLine) + ": nearLine=")
                + failedLine() + " imported=" + target.confirmedCount() + " ";
    }

    /** The invalid line, or the first whose message is not confirmed. Null if no line is at fault. */
    private Long failedLine() {
        if (failure == null || failure instanceof LossException || isSurveyed && source == null) {
            return null;
        }
        if (source == null) {
            return survey.lineNumber();
        }
        return failure instanceof InvalidImportException ? source.lineNumber() : resumeLine;
    }

    Summary summary() {
        return new Summary(
                failure == null,
                target == null ? 0 : target.confirmedCount(),
                target == null ? 0 : target.skippedCount(),
                List.copyOf(survey.unknownFields()),
                failedLine(),
                failure == null ? null : CommandErrorReporter.cause(failure));
    }

    /**
     * The output of {@code epona journal import}.
     *
     * @param line null if no line is at fault
     * @param problem null if the import succeeded
     */
    record Summary(
            @Column("ok") boolean isOk,
            long imported,
            long leftOut,
            List<String> unknownFields,
            Long line,
            String problem)
            implements Row {}

    /** The import ran to its end, but the target has not kept everything. */
    private static final class LossException extends Exception {
        private static final long serialVersionUID = 1;

        LossException(String message) {
            super(message);
        }
    }
}
