package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Transfers leadership to another node. */
@Command(
        name = "step-down",
        description = {
            "Make the leader step down, and wait for a new one. List all nodes in --url.",
            "Rejected if the other nodes do not form a quorum, or have other users or permissions."
        },
        exitCodeList = {
            "0:another node is the leader",
            "1:rejected or failed; see standard error",
            "2:usage error",
            "4:the leader stepped down, but no new leader responded in time"
        })
final class ClusterStepDownCommand implements Callable<Integer> {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterStepDownCommand.class);

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            description = "How long to wait for the next leader, in milliseconds (default: ${DEFAULT-VALUE}).")
    private int timeoutMs = LeadershipTransferResult.TIMEOUT_MS;

    @Mixin
    private AdminCommandOptions options;

    @Mixin
    private ClusterChoice choice;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        if (timeoutMs < 0) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, "timeout must not be negative: timeout=" + timeoutMs, null);
        }
        options.expectLeaderChange();
        String password = options.broker().password();
        ClusterView.Member former;
        try (LeaderConnection.ClientPort leader = LeaderConnection.ClientPort.open(options)) {
            choice.confirm(leader, List.of());
            former = choice.requireChosen(leader.view()).self();
            // The leader judges the request by its view, which must no longer count a follower that has just failed.
            FreshClusterView.without(former.node(), leader, choice, 0);
            leader.admin().stepDown(former.term());
        }
        LeadershipTransferResult succession = LeadershipTransferResult.await(
                        former, () -> poll(password), Duration.ofMillis(timeoutMs))
                .orElseThrow(() -> new CommandFailedException(
                        CliExitCode.INCOMPLETE,
                        "leader stepped down, but no new leader responds; check that --url lists all nodes: node="
                                + former.node() + " waitedMs=" + timeoutMs,
                        null));
        Optional<String> failure = succession.failure();
        if (failure.isPresent()) {
            throw new CommandFailedException(CliExitCode.FAILED, failure.get(), null);
        }
        try (PrintWriter out = options.output()) {
            out.println(
                    options.isJson()
                            ? JsonWriter.of(succession.summary())
                            : "node " + former.node() + " stepped down, node "
                                    + succession.leader().node() + " leads in term "
                                    + succession.leader().term());
        }
        return CliExitCode.OK;
    }

    /**
     * Returns a leader's own view. The former leader still accepts connections for a moment: it may name a successor
     * that does not serve yet, or drop the connection, which must then not wait for it to return.
     */
    private Optional<ClusterView> poll(String password) throws JMSException {
        String url = options.broker().url().replaceFirst("&+$", "");
        url += (url.contains("?") ? "&" : "?") + "resumeTimeoutMs=1000&shardRouting=0";
        try (EponaAdmin admin = EponaAdmin.connect(url, options.broker().user(), password)) {
            return ClusterReportReader.read(admin)
                    .filter(choice::isChosen)
                    .filter(view -> view.self().role() == ClusterView.Role.LEADER);
        } catch (JMSException e) {
            if (ErrorCode.AUTHENTICATION_FAILED.label().equals(e.getErrorCode())) {
                // Each further poll would be a failed login, and a directory may lock the account.
                throw e;
            }
            LOGGER.debug("no leader responds yet: cause={}", e.getMessage());
            return Optional.empty();
        }
    }
}
