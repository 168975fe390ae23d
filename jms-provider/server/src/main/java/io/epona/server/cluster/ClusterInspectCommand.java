package io.epona.server.cluster;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.BatchRange;
import io.epona.cluster.NodeInspection;
import io.epona.logging.FileErrors;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.text.JsonWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints which batches a node's files hold. */
@Command(
        name = "inspect",
        description = {
            "Show the last committed batch in a node's journal, and the batches that detach would add from its Raft log.",
            "Use this to choose the survivor after losing the quorum. It changes nothing, and the node may be running."
        },
        exitCodeList = {
            "0:inspected",
            "1:not inspected; see standard error",
            "2:usage error",
            "4:inspected, but files are damaged, or the Raft log does not continue the journal"
        })
final class ClusterInspectCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--data", paramLabel = "DIR", required = true, description = "Data directory of the node.")
    private Path data;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException {
        List<NodeInspection> found;
        try {
            found = NodeInspection.readAll(data);
        } catch (IOException | IllegalStateException e) {
            throw new CommandFailedException(CliExitCode.FAILED, FileErrors.describe(e), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        for (NodeInspection files : found) {
            if (isJson) {
                out.println(JsonWriter.of(fields(files)));
            } else {
                print(files, out);
            }
        }
        out.flush();
        return found.stream().allMatch(files -> files.problems().isEmpty()) ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private static void print(NodeInspection files, PrintWriter out) {
        String ranges = files.raftLog().stream().map(BatchRange::toString).collect(Collectors.joining(","));
        out.println("committed=" + files.committed() + " raftLog=" + (ranges.isEmpty() ? "none" : ranges) + " last="
                + files.last() + " clusterId=" + clusterId(files) + " directory=" + files.directory());
        files.problems().forEach(problem -> out.println("! " + problem));
    }

    private static String clusterId(NodeInspection files) {
        return files.clusterId() == 0 ? "" : HexFormat.of().toHexDigits(files.clusterId());
    }

    private static Map<String, Object> fields(NodeInspection files) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("committed", fields(files.committed()));
        fields.put(
                "raftLog",
                files.raftLog().stream().map(ClusterInspectCommand::fields).toList());
        fields.put("last", fields(files.last()));
        fields.put("clusterId", clusterId(files));
        fields.put("directory", files.directory().toString());
        fields.put("problems", files.problems());
        return fields;
    }

    private static Map<String, Object> fields(BatchRange range) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("first", fields(range.first()));
        fields.put("last", fields(range.last()));
        return fields;
    }

    private static Map<String, Object> fields(BatchId batchId) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("term", batchId.term());
        fields.put("batch", batchId.sequence());
        return fields;
    }
}
