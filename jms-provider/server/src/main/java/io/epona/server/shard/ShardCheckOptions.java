package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Shards;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.text.JsonWriter;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the commands that check a change before they start it. */
final class ShardCheckOptions {
    @Option(
            names = "--dry-run",
            description = "Print the refusals and warnings, and change nothing. Fails if the change would be refused.")
    private boolean isDryRun;

    @Option(
            names = "--allow-cut-off",
            description = "Go on although connected AMQP, STOMP or older consumers are left without a usable shard.")
    private boolean allowsCutOff;

    private record Result(List<String> refusals, List<String> warnings) implements Row {}

    boolean isDryRun() {
        return isDryRun;
    }

    Shards shards(EponaAdmin admin) {
        return allowsCutOff ? admin.shards().allowingCutOff() : admin.shards();
    }

    /** Prints the result of a dry run, and returns the exit code. */
    static int print(Shards.CheckResult result, AdminCommandOptions options) {
        boolean isRefused = !result.refusals().isEmpty();
        try (PrintWriter out = options.output()) {
            if (options.isJson()) {
                out.println(JsonWriter.of(new Result(result.refusals(), result.warnings())));
            } else {
                result.refusals().forEach(line -> out.println("refused: " + line));
                result.warnings().forEach(line -> out.println("warning: " + line));
                out.println("dry run: the change would " + (isRefused ? "need --allow-cut-off" : "start"));
            }
        }
        return isRefused ? CliExitCode.FAILED : CliExitCode.OK;
    }
}
