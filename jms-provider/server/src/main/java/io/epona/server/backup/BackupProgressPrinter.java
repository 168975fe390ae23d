package io.epona.server.backup;

import io.epona.protocol.row.Row;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.text.JsonWriter;
import io.epona.tools.backup.BackupProgress;
import io.epona.tools.backup.BackupSummary;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import picocli.CommandLine;

/** Prints a command's progress on standard error every second, and its result on standard output. */
final class BackupProgressPrinter implements BackupProgress {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIB = 1 << 20;

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean isJson;
    private final String prefix;
    private long nextNs = System.nanoTime() + INTERVAL_NS;

    BackupProgressPrinter(CommandLine command, boolean isJson) {
        this(command.getOut(), command.getErr(), isJson, "");
    }

    private BackupProgressPrinter(PrintWriter out, PrintWriter err, boolean isJson, String prefix) {
        this.out = out;
        this.err = err;
        this.isJson = isJson;
        this.prefix = prefix;
    }

    /** The progress of one shard, which another thread may report. */
    BackupProgress ofShard(int shard) {
        return new BackupProgressPrinter(out, err, isJson, "shard " + shard + ": ");
    }

    @Override
    public void onProgress(Phase phase, long doneLength, long totalLength) {
        long nowNs = System.nanoTime();
        if (nowNs - nextNs >= 0) {
            nextNs = nowNs + INTERVAL_NS;
            err.printf(
                    Locale.ROOT,
                    "%s: %,d of %,d MiB (%d %%)%n",
                    prefix + phase.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    doneLength / MIB,
                    totalLength / MIB,
                    100 * doneLength / Math.max(1, totalLength));
            err.flush();
        }
    }

    @Override
    public void onWarning(String warning) {
        err.println("! " + prefix + warning);
        err.flush();
    }

    /** Prints a failure as the JSON result. The caller reports it on standard error in any case. */
    void onFailure(Exception failure) {
        if (isJson) {
            out.println(JsonWriter.of(new BackupResult.Failure(CommandErrorReporter.cause(failure))));
            out.flush();
        }
    }

    /**
     * Prints the result, and returns the exit code.
     *
     * @param work as in {@link BackupResult.Figures}
     */
    int finish(String outcome, BackupSummary summary, Row work) {
        BackupResult result = BackupResult.of(null, summary, work);
        return print(outcome, List.of(result), result);
    }

    /** Prints a result for each shard, and returns the exit code. */
    int finish(String outcome, SortedMap<Integer, BackupSummary> summaries, IntFunction<Row> work) {
        List<BackupResult> results = new ArrayList<>();
        summaries.forEach((shard, summary) -> results.add(BackupResult.of(shard, summary, work.apply(shard))));
        return print(outcome, results, new BackupResult.Shards(results));
    }

    private int print(String outcome, List<BackupResult> results, Row json) {
        if (isJson) {
            out.println(JsonWriter.of(json));
        } else {
            for (BackupResult result : results) {
                out.println(result.line(outcome));
                result.findings().forEach(this::onWarning);
            }
        }
        out.flush();
        return results.stream().allMatch(result -> result.findings().isEmpty())
                ? CliExitCode.OK
                : CliExitCode.INCOMPLETE;
    }
}
