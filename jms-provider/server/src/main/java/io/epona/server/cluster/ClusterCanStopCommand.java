package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.protocol.row.Row;
import io.epona.server.monitor.ClusterHealthFindings;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.site.ClusterSiteOption;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Checks whether the cluster keeps its quorum without a node, and whether that node could start again. */
@Command(
        name = "can-stop",
        description =
                "Check with the leader whether the cluster keeps its quorum if a node stops now, and the node could start again.",
        exitCodeList = {
            "0:the node can stop",
            "1:no leader responds",
            "2:usage error, no such node, or the addresses may be those of another cluster",
            "4:the cluster would lose its quorum or lock clients out, or the node has an invalid file"
        })
final class ClusterCanStopCommand implements Callable<Integer> {
    /** A node checks its files twice a second, and the leader polls it as often. */
    private static final long FILE_REPORT_DELAY_MS = 1_200;

    @Parameters(paramLabel = "NODE", description = "Node number, as in cluster.node.")
    private int node;

    @Mixin
    private AdminCommandOptions options;

    @Mixin
    private ClusterSiteOption site;

    @Mixin
    private ClusterChoice choice;

    private record Result(int node, boolean canStop, long remaining, int quorum, String reloadError) implements Row {}

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        choice.requireNode(node);
        ClusterView view;
        try (LeaderConnection leader = choice.open(options, site, List.of())) {
            view = FreshClusterView.without(node, leader, choice, FILE_REPORT_DELAY_MS);
        }
        ClusterHealthFindings.printWarnings(view, options.err());
        boolean canStop = view.canRestart(node);
        long remaining = view.remainingWithout(node);
        try (PrintWriter out = options.output()) {
            if (options.isJson()) {
                String reloadError = view.members().get(node).reloadError();
                out.println(JsonWriter.of(new Result(node, canStop, remaining, view.quorum(), reloadError)));
            } else {
                out.println("node " + node + verdict(view) + ": remaining=" + remaining + " quorum=" + view.quorum());
                ClusterHealthFindings.in(view).forEach(finding -> out.println(finding.line()));
            }
        }
        return canStop ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private String verdict(ClusterView view) {
        if (!view.canStop(node)) {
            return " cannot stop without losing the quorum";
        } else if (view.risksLockoutWithout(node)) {
            return " cannot stop, because the next leader may lock clients out";
        }
        return view.canRestart(node) ? " can stop" : " cannot stop, because it may not start again";
    }
}
