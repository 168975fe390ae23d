package io.epona.server.monitor;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code epona status}: shows a broker's status and findings. */
@Command(
        name = "status",
        description = {
            "Show a broker's status, and any problems that need attention.",
            "A terminal gets a verdict and a summary. A pipe, a file and --json get every value, in plain numbers."
        },
        exitCodeList = {
            "0:running, no problems found",
            "1:the broker does not respond",
            "2:usage error",
            "4:running, with problems that need attention"
        })
public final class StatusCommand implements Callable<Integer> {
    private static final Set<String> TIMES = Set.of("startedMs", "nowMs", "lastScrubMs", "lastBackupMs");

    @Spec
    private CommandSpec spec;

    @Mixin
    private AdminCommandOptions options;

    /**
     * @param site null without a second site
     * @param shards null for a broker that has none
     */
    private record Result(
            @Inline Map<String, Object> status,
            @Column(omit = IF_NULL) SiteRow site,
            @Column(omit = IF_NULL) List<Row> shards,
            List<HealthFinding> findings)
            implements Row {}

    /** The table has no row for failing jobs, which are among the findings. */
    private static List<String> namesOf(Map<String, Object> columns) {
        return columns.keySet().stream()
                .filter(name -> !"failingJobs".equals(name))
                .toList();
    }

    /** Formats timestamps for the table; JSON output keeps the numbers. */
    private static Object displayValue(String name, Object value) {
        return TIMES.contains(name) && value instanceof Long ms && ms != 0 ? Instant.ofEpochMilli(ms) : value;
    }

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        Map<String, Object> columns;
        List<Row> shards = null;
        Optional<SiteRow> site;
        List<HealthFinding> findings;
        List<HealthFinding> warnings = new ArrayList<>();
        CliTextTable table;
        List<Map<String, Object>> summaries = new ArrayList<>();
        try (EponaAdmin admin = options.connect()) {
            if (admin.shards().addresses().isEmpty()) {
                BrokerStatusSnapshot status = BrokerStatusSnapshot.of(admin);
                columns = status.statusColumns();
                site = status.site();
                findings = HealthFinding.in(status);
                table = new CliTextTable("BROKER", options.broker().url());
                namesOf(columns)
                        .forEach(name -> table.add(
                                name, displayValue(name, status.statusColumns().get(name))));
                addSites(table, List.of(status));
                warnings.addAll(warningsIn(status));
                summaries.add(StatusSummary.of("broker", options.broker().url().split("\\?")[0], status));
            } else {
                DeploymentStatus status = DeploymentStatus.of(admin);
                columns = BrokerStatusSnapshot.status(admin);
                site = BrokerStatusSnapshot.site(admin);
                findings = status.findings();
                table = table(status, namesOf(columns));
                shards = status.shardRows();
                status.snapshots().forEach((shard, one) -> {
                    warningsIn(one).forEach(warning -> warnings.add(warning.onShard(shard)));
                    summaries.add(StatusSummary.of("shard", shard, one));
                });
            }
        }
        boolean showsVerdict = !options.isJson() && StandardStreams.of(spec).isOutTerminal();
        if (!showsVerdict) {
            warnings.forEach(warning -> options.err().println(warning.line()));
        }
        PrintWriter out = spec.commandLine().getOut();
        if (options.isJson()) {
            out.println(JsonWriter.of(new Result(columns, site.orElse(null), shards, findings)));
        } else if (showsVerdict) {
            TerminalReport report = new TerminalReport(out);
            report.printVerdict(findings, warnings);
            summaries.forEach(report::printFacts);
            out.println();
            out.println("For every value, add --json or pipe the output.");
        } else {
            table.lines().forEach(out::println);
            findings.forEach(finding -> out.println(finding.line()));
        }
        out.flush();
        return findings.isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private static List<HealthFinding> warningsIn(BrokerStatusSnapshot status) {
        List<HealthFinding> warnings = new ArrayList<>();
        status.cluster().map(ClusterHealthFindings::warningsIn).ifPresent(warnings::addAll);
        warnings.addAll(HealthFinding.queuesWithoutConsumers(status));
        return warnings;
    }

    /** Builds a table with a column for each reachable shard. */
    private static CliTextTable table(DeploymentStatus status, List<String> names) {
        CliTextTable table = new CliTextTable(Stream.concat(
                        Stream.of("SHARD"), status.snapshots().keySet().stream().map(String::valueOf))
                .toArray(String[]::new));
        for (String name : names) {
            Stream<Object> values = status.snapshots().values().stream()
                    .map(shard -> displayValue(name, shard.statusColumns().getOrDefault(name, "-")));
            table.add(Stream.concat(Stream.of(name), values).toArray());
        }
        addSites(table, status.snapshots().values());
        return table;
    }

    /** Adds rows only if there is a second site. A problem is among the findings. */
    private static void addSites(CliTextTable table, Collection<BrokerStatusSnapshot> brokers) {
        if (brokers.stream().allMatch(broker -> broker.site().isEmpty())) {
            return;
        }
        for (String name : List.of("role", "epoch", "lagMs", "lagBytes", "silentMs")) {
            Stream<Object> values = brokers.stream()
                    .map(broker ->
                            broker.site().map(site -> site.toMap().get(name)).orElse("-"));
            table.add(Stream.concat(Stream.of("site." + name), values).toArray());
        }
    }
}
