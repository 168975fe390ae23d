package io.epona.server.cluster;

import io.epona.cluster.NodeToStandaloneConverter;
import io.epona.cluster.peer.RunningMembers;
import io.epona.logging.FileErrors;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Converts a node's directory into that of a single broker. */
@Command(
        name = "detach",
        description = {
            "Convert the data directory of a stopped node, including its Raft log, to that of a single broker.",
            "Use this to return to one broker, or to seed a new cluster from a survivor after losing the quorum.",
            "Shut down the old cluster permanently first, or both would deliver the same messages."
        },
        exitCodeList = {
            "0:converted",
            "1:not converted; see standard error",
            "2:usage error",
            "4:converted, but the Raft log is damaged or does not continue the journal, so messages may be missing"
        })
final class ClusterDetachCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--data", paramLabel = "DIR", required = true, description = "Data directory of the node.")
    private Path data;

    @Option(names = "--force", description = "Convert it although a quorum of the other nodes is running.")
    private boolean isForced;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException {
        NodeToStandaloneConverter.Result result;
        try {
            requireStoppedCluster();
            result = NodeToStandaloneConverter.run(data);
        } catch (IOException | IllegalStateException e) {
            throw new CommandFailedException(CliExitCode.FAILED, FileErrors.describe(e), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("detached: directory=" + data + " term="
                + result.head().batchId().term() + " batch="
                + result.head().batchId().sequence() + " appliedFromRaftLog=" + result.appliedBatches());
        out.println("the Raft log is no longer needed: " + result.raftLog());
        if (!result.problem().isEmpty()) {
            out.println("! the latest messages may be missing: " + result.problem());
        }
        out.flush();
        return result.problem().isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private void requireStoppedCluster() throws IOException {
        List<String> running = isForced ? List.of() : RunningMembers.quorumWithout(data);
        if (!running.isEmpty()) {
            throw new IOException("the other nodes still have a quorum, and would deliver the same messages; stop them"
                    + " first, or use --force: running=" + String.join(",", running));
        }
    }
}
