package io.epona.server.cluster;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.BatchRange;
import io.epona.cluster.NodeInspection;
import io.epona.logging.FileErrors;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.text.JsonWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints which batches a node's files hold, or names the survivor among several nodes. */
@Command(
        name = "inspect",
        description = {
            "Show the last committed batch in a node's journal, and the batches that detach would add from its Raft log.",
            "It changes nothing, and the node may be running.",
            "After losing the quorum, save each node's result with --json, and let --compare name the survivor."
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

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory of the node.")
    private Path data;

    @Option(
            names = "--compare",
            paramLabel = "FILE",
            arity = "1..*",
            description = "In place of --data: name the survivor among these results of --json, one for each node.")
    private List<Path> results;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException {
        if ((data == null) == (results == null)) {
            throw new CommandFailedException(CliExitCode.USAGE, "give either --data or --compare", null);
        }
        return data == null ? compare() : inspect();
    }

    private int compare() throws CommandFailedException {
        SurvivorChoice.Choice choice;
        try {
            choice = SurvivorChoice.among(results);
        } catch (IOException e) {
            throw new CommandFailedException(CliExitCode.FAILED, FileErrors.describe(e), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        SurvivorChoice.Candidate survivor = choice.survivor();
        if (isJson) {
            NodeRow files = NodeRow.of(survivor.files(), survivor.members());
            out.println(JsonWriter.of(
                    new SurvivorRow(survivor.file().toString(), choice.compared(), choice.withoutData(), files)));
        } else {
            out.println("survivor: " + survivor.file());
            print(survivor.files(), out);
            if (survivor.isDiverged()) {
                out.println("move this directory into the place of the data directory before you detach it");
            }
            printGaps(choice, out);
        }
        out.flush();
        return survivor.files().problems().isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private static void printGaps(SurvivorChoice.Choice choice, PrintWriter out) {
        choice.withoutData().forEach(file -> out.println("no data: " + file));
        long members = choice.survivor().members();
        if (members == 0 || choice.compared() < members) {
            out.println("! compared only " + choice.compared() + " of "
                    + (members == 0 ? "an unknown number of" : members)
                    + " members, and another may have later messages; add the result of each that is not lost");
        }
    }

    private int inspect() throws CommandFailedException {
        List<NodeInspection> found;
        try {
            if (isJson && NodeInspection.hasNoData(data)) {
                spec.commandLine().getOut().println(JsonWriter.of(new NoDataRow(true, data.toString())));
                spec.commandLine().getOut().flush();
            }
            found = NodeInspection.readAll(data);
        } catch (IOException | IllegalStateException e) {
            throw new CommandFailedException(CliExitCode.FAILED, FileErrors.describe(e), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        for (NodeInspection files : found) {
            if (isJson) {
                out.println(JsonWriter.of(NodeRow.of(files, NodeInspection.memberCount(files.directory()))));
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
                + files.last() + " clusterId=" + clusterIdOf(files) + " directory=" + files.directory());
        files.problems().forEach(problem -> out.println("! " + problem));
    }

    private static String clusterIdOf(NodeInspection files) {
        return files.clusterId() == 0 ? "" : HexFormat.of().toHexDigits(files.clusterId());
    }

    private record SurvivorRow(
            String survivor,
            int compared,
            List<String> withoutData,
            @Inline NodeRow files) implements Row {}

    private record NoDataRow(@Column("noData") boolean hasNoData, String directory) implements Row {}

    private record NodeRow(
            BatchRow committed,
            List<RangeRow> raftLog,
            BatchRow last,
            String clusterId,
            String directory,
            List<String> problems,
            long members)
            implements Row {
        static NodeRow of(NodeInspection files, long members) {
            return new NodeRow(
                    BatchRow.of(files.committed()),
                    files.raftLog().stream().map(RangeRow::of).toList(),
                    BatchRow.of(files.last()),
                    clusterIdOf(files),
                    files.directory().toString(),
                    files.problems(),
                    members);
        }
    }

    private record RangeRow(BatchRow first, BatchRow last) implements Row {
        static RangeRow of(BatchRange range) {
            return new RangeRow(BatchRow.of(range.first()), BatchRow.of(range.last()));
        }
    }

    private record BatchRow(long term, long batch) implements Row {
        static BatchRow of(BatchId batchId) {
            return new BatchRow(batchId.term(), batchId.sequence());
        }
    }
}
