package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.ClusterStatus;
import io.epona.protocol.report.MembershipRow;
import io.epona.server.monitor.ClusterHealthFindings;
import io.epona.server.monitor.ClusterStatusRow;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.site.ClusterSiteOption;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** Prints a node's view of its cluster. */
@Command(
        name = "status",
        description = {
            "Show the leader, the active effects version, and the highest version that each node supports.",
            "With --url, queries the leader for each node's role, replication lag in bytes, silence and problems.",
            "With --data, or with neither --url nor EPONA_URL, queries the local node."
        },
        exitCodeList = {"0:the cluster has a leader", "1:no leader, or the node is not running", "2:usage error"})
final class ClusterStatusCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "epona-data",
            description = "Data directory of the node (default: ${DEFAULT-VALUE}).")
    private Path data;

    @Option(
            names = "--disks",
            description = "Also show each node's free disk space and fsync time. Needs --url or --site.")
    private boolean showsDisks;

    @Mixin
    private AdminCommandOptions options;

    @Mixin
    private ClusterSiteOption site;

    @Mixin
    private ClusterChoice choice;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ParseResult given = spec.commandLine().getParseResult();
        if (site.isGiven() && given.hasMatchedOption("--data")) {
            throw new CommandFailedException(CliExitCode.USAGE, "--data cannot be combined with --site", null);
        } else if (showsDisks && given.hasMatchedOption("--data")) {
            throw new CommandFailedException(CliExitCode.USAGE, "--data cannot be combined with --disks", null);
        }
        boolean isRemote = site.isGiven()
                || showsDisks
                || given.hasMatchedOption("--url")
                || given.hasMatchedOption("--user")
                || given.hasMatchedOption("--config")
                || !given.hasMatchedOption("--data")
                        && BrokerLoginOptions.environmentUrl().isPresent();
        if (!isRemote) {
            return queryLocalNode();
        } else if (given.hasMatchedOption("--data")) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, "--data cannot be combined with --url or --user, or with --config", null);
        }
        ClusterView view;
        Optional<MembershipRow> change;
        try (LeaderConnection leader = choice.open(options, site, List.of())) {
            view = choice.requireChosen(leader.view());
            change = leader.membership().filter(MembershipRow::isChanging);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (options.isJson()) {
            out.println(JsonWriter.of(ClusterStatusRow.of(view)));
        } else {
            ClusterStatusTable.print(view, out);
            change.map(MemberChangeSession::describe).ifPresent(out::println);
            if (showsDisks) {
                ClusterStatusTable.printDisks(view, out);
            }
        }
        out.flush();
        ClusterHealthFindings.printWarnings(view, options.err());
        return view.hasQuorum() ? CliExitCode.OK : CliExitCode.FAILED;
    }

    private int queryLocalNode() throws CommandFailedException {
        ClusterStatus status;
        try {
            status = ClusterStatus.read(data, TIMEOUT);
        } catch (IOException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
        LocalClusterReport report = LocalClusterReport.query(status);
        PrintWriter out = spec.commandLine().getOut();
        if (options.isJson()) {
            out.println(JsonWriter.of(report));
        } else {
            report.lines().forEach(out::println);
        }
        out.flush();
        return report.hasLeader() ? CliExitCode.OK : CliExitCode.FAILED;
    }
}
