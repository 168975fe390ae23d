package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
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
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
            "2:usage error, or no such node",
            "4:the cluster would lose its quorum, or the node has an invalid file"
        })
final class ClusterCanStopCommand implements Callable<Integer> {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A node checks its files twice a second, and the leader polls it as often. */
    private static final long FILE_REPORT_DELAY_MS = 1_200;

    @Parameters(paramLabel = "NODE", description = "Node number, as in cluster.node.")
    private int node;

    @Mixin
    private AdminCommandOptions options;

    @Mixin
    private ClusterSiteOption site;

    private record Result(int node, boolean canStop, long remaining, int quorum, String reloadError) implements Row {}

    private interface ViewSource {
        ClusterView read() throws CommandFailedException, JMSException, IOException;
    }

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ClusterView view;
        if (site.isGiven()) {
            view = readFreshView(() -> site.read(options.broker()));
        } else {
            try (EponaAdmin admin = options.connectWithoutRouting()) {
                view = readFreshView(() -> ClusterStatusQuery.read(admin));
            }
        }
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
        }
        return view.canRestart(node) ? " can stop" : " cannot stop, because it may not start again";
    }

    /**
     * A follower or a link that has just failed still counts for a few seconds. So this waits until each has either worked since the
     * command began, or counts no more, and until a file that was changed just before has been reported.
     */
    private ClusterView readFreshView(ViewSource leader) throws CommandFailedException, JMSException, IOException {
        ClusterView view = leader.read();
        if (node < 0 || node >= view.members().size()) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "no such node: node=" + node + " allowed=0.."
                            + (view.members().size() - 1),
                    null);
        }
        long startNs = System.nanoTime();
        long elapsedMs = 0;
        while (view.canRestart(node) && (elapsedMs < FILE_REPORT_DELAY_MS || !view.isFreshWithout(node, elapsedMs))) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            view = leader.read();
        }
        return view;
    }
}
