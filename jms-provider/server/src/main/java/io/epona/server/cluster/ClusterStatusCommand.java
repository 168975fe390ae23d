package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.ClusterStatus;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.server.monitor.ClusterStatusJsonFields;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ParseResult given = spec.commandLine().getParseResult();
        boolean isRemote = given.hasMatchedOption("--url")
                || given.hasMatchedOption("--user")
                || !given.hasMatchedOption("--data")
                        && BrokerLoginOptions.environmentUrl().isPresent();
        if (!isRemote) {
            return queryLocalNode();
        } else if (given.hasMatchedOption("--data")) {
            throw new CommandFailedException(CliExitCode.USAGE, "--data cannot be combined with --url or --user", null);
        }
        ClusterView view = ClusterStatusQuery.read(options);
        PrintWriter out = spec.commandLine().getOut();
        if (options.isJson()) {
            out.println(JsonWriter.of(ClusterStatusJsonFields.of(view)));
        } else {
            ClusterStatusTable.print(view, out);
        }
        out.flush();
        return view.hasQuorum() ? CliExitCode.OK : CliExitCode.FAILED;
    }

    private int queryLocalNode() throws CommandFailedException {
        ClusterStatus status;
        try {
            status = ClusterStatus.read(data, TIMEOUT);
        } catch (IOException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
        List<Optional<NodeFormatVersions>> formats =
                status.members().stream().map(ClusterStatus.Member::askFormat).toList();
        PrintWriter out = spec.commandLine().getOut();
        if (options.isJson()) {
            out.println(JsonWriter.of(fields(status, formats)));
        } else {
            out.println(status.leader() < 0 ? "no node leads" : "node " + status.leader() + " leads");
            table(status, formats).lines().forEach(out::println);
            activeVersion(formats).ifPresent(version -> out.println("effects version " + version + " is active"));
        }
        out.flush();
        return status.leader() < 0 ? CliExitCode.FAILED : CliExitCode.OK;
    }

    /** The highest that any node reports: a follower may not have the activation yet. */
    private static Optional<Long> activeVersion(List<Optional<NodeFormatVersions>> formats) {
        return formats.stream()
                .flatMap(Optional::stream)
                .filter(format -> format.active() != NodeFormatVersions.NOT_OPEN)
                .map(format -> (long) format.active())
                .max(Long::compare);
    }

    private static CliTextTable table(ClusterStatus status, List<Optional<NodeFormatVersions>> formats) {
        CliTextTable table = status.isOfLeader()
                ? new CliTextTable("node", "address", "behind", "silent ms", "supports")
                : new CliTextTable("node", "address", "supports");
        for (ClusterStatus.Member member : status.members()) {
            String supported = formats.get(member.number())
                    .map(format -> Integer.toString(format.supported()))
                    .orElse("unknown");
            if (!status.isOfLeader()) {
                table.add(member.number(), member.address(), supported);
            } else {
                long silentMs = member.number() == status.node() ? 0L : member.silentMs();
                table.add(member.number(), member.address(), status.lag(member), silentMs, supported);
            }
        }
        return table;
    }

    private static Map<String, Object> fields(ClusterStatus status, List<Optional<NodeFormatVersions>> formats) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", (long) status.node());
        fields.put("leader", (long) status.leader());
        fields.put("majority", status.leader() >= 0);
        activeVersion(formats).ifPresent(version -> fields.put("effectsVersion", version));
        fields.put(
                "members",
                status.members().stream()
                        .map(member -> fields(status, member, formats.get(member.number())))
                        .toList());
        return fields;
    }

    private static Map<String, Object> fields(
            ClusterStatus status, ClusterStatus.Member member, Optional<NodeFormatVersions> format) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", (long) member.number());
        fields.put("address", member.address());
        fields.put("role", member.number() == status.leader() ? "leader" : "follower");
        format.ifPresent(known -> fields.put("supportedEffectsVersion", (long) known.supported()));
        if (status.isOfLeader()) {
            fields.put("term", member.term());
            fields.put("logPosition", member.logPosition());
            fields.put("behind", status.lag(member));
            fields.put("silentMs", member.number() == status.node() ? 0L : member.silentMs());
        }
        return fields;
    }
}
