package io.epona.server.backup;

import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.text.JsonWriter;
import io.epona.tools.backup.BackupProgress;
import io.epona.tools.backup.BackupSummary;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Prints a command's progress on standard error every second, and its result on standard output. */
final class BackupProgressPrinter implements BackupProgress {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIB = 1 << 20;

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean isJson;
    private long nextNs = System.nanoTime() + INTERVAL_NS;

    BackupProgressPrinter(CommandLine command, boolean isJson) {
        this.out = command.getOut();
        this.err = command.getErr();
        this.isJson = isJson;
    }

    @Override
    public void onProgress(Phase phase, long doneLength, long totalLength) {
        long nowNs = System.nanoTime();
        if (nowNs - nextNs >= 0) {
            nextNs = nowNs + INTERVAL_NS;
            err.printf(
                    Locale.ROOT,
                    "%s: %,d of %,d MiB (%d %%)%n",
                    phase.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    doneLength / MIB,
                    totalLength / MIB,
                    100 * doneLength / Math.max(1, totalLength));
            err.flush();
        }
    }

    @Override
    public void onWarning(String warning) {
        err.println("! " + warning);
        err.flush();
    }

    /** Prints a failure as the JSON result. The caller reports it on standard error in any case. */
    void onFailure(Exception failure) {
        if (isJson) {
            out.println(JsonWriter.of(Map.of("error", CommandErrorReporter.cause(failure))));
            out.flush();
        }
    }

    /**
     * Prints the result, and returns the exit code.
     *
     * @param more the fields that follow those of the summary
     */
    int finish(String outcome, BackupSummary summary, Map<String, Object> more) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("origin", summary.origin());
        fields.put("time", summary.time().toString());
        fields.put("messages", summary.messageCount());
        fields.put("bytes", summary.length());
        fields.putAll(more);
        if (isJson) {
            fields.put("findings", summary.findings());
            out.println(JsonWriter.of(fields));
        } else {
            out.println(fields.entrySet().stream()
                    .map(field -> field.getKey() + "=" + field.getValue())
                    .collect(Collectors.joining(" ", outcome + ": ", "")));
            summary.findings().forEach(this::onWarning);
        }
        out.flush();
        return summary.findings().isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }
}
