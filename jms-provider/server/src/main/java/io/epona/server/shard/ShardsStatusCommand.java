package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.report.ReportType;
import io.epona.server.monitor.ShardOverview;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code epona shards status}: shows the shard map and the state of each shard. */
@Command(
        name = "status",
        description = "Show the shards, the placement rules, and what a move is waiting for.",
        exitCodeList = {
            "0:all shards respond and agree",
            "1:no shard responds",
            "2:usage error",
            "4:a shard is unreachable, has another shard map or other users, or lacks a subscription that it needs"
        })
final class ShardsStatusCommand implements Callable<Integer> {
    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ShardOverview overview;
        String whyMissing;
        try (EponaAdmin admin = options.connect()) {
            overview = ShardOverview.of(admin);
            whyMissing = overview.status().version() == 0
                    ? BrokerReports.list(admin, ReportType.SHARD, "").getFirst().missing()
                    : "";
        }
        try (PrintWriter out = options.output()) {
            if (options.isJson()) {
                out.println(JsonWriter.of(overview.row()));
            } else if (!whyMissing.isEmpty()) {
                out.println(
                        "broker has no shard map, but " + whyMissing + ": it has lost its data or has not joined yet");
                out.println(
                        "ask another shard with --url; if this one is lost, restore it or run epona shards replace");
            } else if (overview.status().version() == 0) {
                out.println("broker has no shards, add one with epona shards add");
            } else {
                printShards(overview.status(), out);
                printRules(overview.status(), out);
                if (overview.status().rules().stream()
                        .anyMatch(rule -> !rule.move().isEmpty())) {
                    out.println(
                            overview.isSupervised()
                                    ? "a move is unfinished; the supervisor of shard 0 continues it"
                                    : "a move is unfinished; unless its command is still running, run epona shards resume");
                }
                if (!overview.task().isEmpty()) {
                    out.println("in progress: " + overview.task());
                }
                overview.status().blockers().forEach(blocker -> out.println("move waits for: " + blocker));
                overview.findings().forEach(finding -> out.println(finding.line()));
                overview.warnings().forEach(warning -> options.err().println(warning.line()));
            }
        }
        return overview.findings().isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private static void printShards(ShardStatus status, PrintWriter out) {
        CliTextTable table = new CliTextTable("SHARD", "ADDRESS", "STATE", "MAP", "MESSAGES", "IN-DOUBT");
        for (ShardStatus.Shard shard : status.shards()) {
            if (shard.isReachable()) {
                table.add(shard.number(), shard.address(), "up", shard.version(), shard.messages(), shard.inDoubt());
            } else {
                table.add(shard.number(), shard.address(), "unreachable", "-", "-", "-");
            }
        }
        table.print(out);
    }

    private static void printRules(ShardStatus status, PrintWriter out) {
        CliTextTable table = new CliTextTable("DESTINATIONS", "SHARDS", "ORDERED", "MOVE");
        for (ShardStatus.Rule rule : status.rules()) {
            table.add(
                    rule.destinations(),
                    rule.shards().stream().map(String::valueOf).collect(Collectors.joining(",")),
                    rule.isUnordered() ? "no" : "yes",
                    rule.move().isEmpty() ? "-" : rule.move());
        }
        table.add("(all others)", 0, "yes", "-");
        out.println();
        table.print(out);
    }
}
