package io.epona.server.backup;

import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.text.JsonWriter;
import io.epona.tools.backup.BackupProgress;
import io.epona.tools.backup.BackupSummary;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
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
        return print(outcome, List.of(fields(Map.of(), summary, more)), List.of(summary), results -> results.get(0));
    }

    /** Prints a result for each shard, and returns the exit code. */
    int finish(String outcome, SortedMap<Integer, BackupSummary> summaries, IntFunction<Map<String, Object>> more) {
        List<Map<String, Object>> results = new ArrayList<>();
        summaries.forEach((shard, summary) -> results.add(fields(Map.of("shard", shard), summary, more.apply(shard))));
        return print(outcome, results, List.copyOf(summaries.values()), all -> Map.of("shards", all));
    }

    private Map<String, Object> fields(Map<String, Object> first, BackupSummary summary, Map<String, Object> more) {
        Map<String, Object> fields = new LinkedHashMap<>(first);
        fields.put("origin", summary.origin());
        fields.put("time", summary.time().toString());
        fields.put("messages", summary.messageCount());
        fields.put("bytes", summary.length());
        fields.putAll(more);
        if (isJson) {
            fields.put("findings", summary.findings());
        }
        return fields;
    }

    private int print(
            String outcome,
            List<Map<String, Object>> results,
            List<BackupSummary> summaries,
            Function<List<Map<String, Object>>, Map<String, Object>> toJson) {
        if (isJson) {
            out.println(JsonWriter.of(toJson.apply(results)));
        } else {
            for (int i = 0; i < results.size(); i++) {
                out.println(results.get(i).entrySet().stream()
                        .map(field -> field.getKey() + "=" + field.getValue())
                        .collect(Collectors.joining(" ", outcome + ": ", "")));
                summaries.get(i).findings().forEach(this::onWarning);
            }
        }
        out.flush();
        return summaries.stream().allMatch(summary -> summary.findings().isEmpty())
                ? CliExitCode.OK
                : CliExitCode.INCOMPLETE;
    }
}
