package io.epona.server.journal;

import io.epona.broker.offline.InvalidImportMessageException;
import io.epona.broker.offline.MessageImportEncoder;
import io.epona.journal.JournalFailedException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CliInterruptHook;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies messages from an export file to an import target, until the input ends or an error occurs. Single use;
 * confined to one thread.
 */
final class ExportFileImporter {
    private static final int CONFIRM_INTERVAL = 1024;

    private final ExportFileReader source;
    private final long fromLine;
    private final MessageProgressMeter progress;
    private final MessageImportEncoder writer = new MessageImportEncoder();
    private MessageImportTarget target;
    private long addedCount;
    private long shownCount;
    private Exception failure;

    ExportFileImporter(ExportFileReader source, long fromLine, MessageProgressMeter progress) {
        this.source = source;
        this.fromLine = fromLine;
        this.progress = progress;
    }

    /** @throws CommandFailedException if the input is not an export */
    void readHeader() throws CommandFailedException, IOException {
        try {
            source.readHeader();
        } catch (MalformedImportLineException e) {
            throw new CommandFailedException(
                    CliExitCode.FAILED, "nothing was imported: line=1 cause=" + e.getMessage(), e);
        }
    }

    /** @return false if the import is incomplete; the target is closed in either case */
    boolean run(MessageImportTarget newTarget) {
        target = newTarget;
        CliInterruptHook interruption = CliInterruptHook.arm(progress::finish);
        progress.start();
        try (newTarget) {
            addAll();
            newTarget.confirm();
        } catch (MalformedImportLineException
                | InvalidImportMessageException
                | IOException
                | JMSException
                | JournalFailedException e) {
            failure = e;
        } finally {
            interruption.disarm();
        }
        show();
        progress.finish();
        return failure == null;
    }

    private void addAll()
            throws MalformedImportLineException, InvalidImportMessageException, IOException, JMSException {
        while (source.lineNumber() + 1 < fromLine && source.skip()) {
            continue;
        }
        Map<String, Object> line = source.next();
        while (line != null) {
            try {
                target.add(writer.write(line));
            } catch (InvalidImportMessageException e) {
                // The lines before the invalid one are still imported.
                target.confirm();
                throw e;
            }
            addedCount++;
            if (addedCount % CONFIRM_INTERVAL == 0) {
                show();
            }
            line = next();
        }
    }

    private Map<String, Object> next() throws MalformedImportLineException, IOException, JMSException {
        try {
            return source.next();
        } catch (MalformedImportLineException e) {
            target.confirm();
            throw e;
        }
    }

    private void show() {
        progress.add(target.confirmedCount() - shownCount);
        shownCount = target.confirmedCount();
    }

    /** Returns the failure that aborted the import, or null. */
    Exception failure() {
        return failure;
    }

    /** Describes the failure in one line. */
    String problem() {
        boolean isBadLine =
                failure instanceof MalformedImportLineException || failure instanceof InvalidImportMessageException;
        return (isBadLine ? "import stopped at an invalid line: line=" : "import is incomplete: nearLine=")
                + source.lineNumber() + " imported=" + target.confirmedCount() + " cause="
                + CommandErrorReporter.cause(failure);
    }

    /** Returns warnings about ignored fields and skipped messages. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!writer.unknownFields().isEmpty()) {
            warnings.add("unknown fields were ignored: fields=" + String.join(",", writer.unknownFields()));
        }
        if (target.skippedCount() > 0) {
            warnings.add(
                    "messages were skipped, because they had expired or their topic has no matching subscription: count="
                            + target.skippedCount());
        }
        return warnings;
    }

    Map<String, Object> summary() {
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("ok", failure == null);
        summary.put("imported", target.confirmedCount());
        summary.put("leftOut", target.skippedCount());
        summary.put("unknownFields", List.copyOf(writer.unknownFields()));
        summary.put("line", failure == null ? null : source.lineNumber());
        summary.put("problem", failure == null ? null : CommandErrorReporter.cause(failure));
        return summary;
    }
}
