package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.server.monitor.ClusterFindings;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.Json;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Checks whether the cluster keeps its quorum without a node. */
@Command(
        name = "can-stop",
        sortOptions = false,
        description = "Check with the leader whether the cluster keeps its quorum if a node stops now.",
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the node can stop",
            "1:no leader responds",
            "2:usage error, or no such node",
            "4:the cluster would lose its quorum"
        })
final class ClusterCanStopCommand implements Callable<Integer>, Verbose {
    @Parameters(paramLabel = "NODE", description = "Node number, as in cluster.node.")
    private int node;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        ClusterView view = LeaderView.read(options);
        if (node < 0 || node >= view.members().size()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "no such node: node=" + node + " allowed=0.."
                            + (view.members().size() - 1),
                    null);
        }
        boolean canStop = view.canStop(node);
        long remaining = view.healthyCount() - (view.members().get(node).role().isHealthy() ? 1 : 0);
        try (PrintWriter out = options.output()) {
            if (options.isJson()) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("node", (long) node);
                fields.put("canStop", canStop);
                fields.put("remaining", remaining);
                fields.put("quorum", (long) view.quorum());
                out.println(Json.of(fields));
            } else {
                out.println("node " + node + (canStop ? " can stop" : " cannot stop without losing the quorum")
                        + ": remaining=" + remaining + " quorum=" + view.quorum());
                ClusterFindings.in(view).forEach(finding -> out.println(finding.line()));
            }
        }
        return canStop ? ExitCode.OK : ExitCode.INCOMPLETE;
    }
}
