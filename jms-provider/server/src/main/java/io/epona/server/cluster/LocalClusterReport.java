package io.epona.server.cluster;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.cluster.ClusterStatus;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.text.CliTextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The output of {@code epona cluster status} for the local node.
 *
 * @param leader negative if no node leads
 * @param effectsVersion the active one; null if no node reports it
 */
record LocalClusterReport(
        int node,
        int leader,
        @Column("majority") boolean hasLeader,
        @Column(omit = IF_NULL) Integer effectsVersion,
        List<MemberRow> members)
        implements Row {
    /**
     * @param supportedEffectsVersion null if the member does not respond
     * @param replication null unless the local node leads
     */
    record MemberRow(
            int node,
            String address,
            String role,
            @Column(omit = IF_NULL) Integer supportedEffectsVersion,
            @Inline Replication replication)
            implements Row {
        static MemberRow of(ClusterStatus status, ClusterStatus.Member member, Optional<NodeFormatVersions> format) {
            long silentMs = member.number() == status.node() ? 0 : member.silentMs();
            return new MemberRow(
                    member.number(),
                    member.address(),
                    member.number() == status.leader() ? "leader" : "follower",
                    format.map(NodeFormatVersions::supported).orElse(null),
                    status.isOfLeader()
                            ? new Replication(member.term(), member.logPosition(), status.lag(member), silentMs)
                            : null);
        }
    }

    /** @param behind in bytes of the Raft log */
    record Replication(long term, long logPosition, long behind, long silentMs) implements Row {}

    /** Blocks while it asks each member for its effects versions. */
    static LocalClusterReport query(ClusterStatus status) {
        List<Optional<NodeFormatVersions>> formats =
                status.members().stream().map(ClusterStatus.Member::askFormat).toList();
        List<MemberRow> members = status.members().stream()
                .map(member -> MemberRow.of(status, member, formats.get(member.number())))
                .toList();
        return new LocalClusterReport(
                status.node(),
                status.leader(),
                status.leader() >= 0,
                activeVersion(formats).orElse(null),
                members);
    }

    /** The highest that any node reports: a follower may not have the activation yet. */
    private static Optional<Integer> activeVersion(List<Optional<NodeFormatVersions>> formats) {
        return formats.stream()
                .flatMap(Optional::stream)
                .map(NodeFormatVersions::active)
                .filter(active -> active != NodeFormatVersions.NOT_OPEN)
                .max(Integer::compare);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(hasLeader ? "node " + leader + " leads" : "no node leads");
        table().lines().forEach(lines::add);
        if (effectsVersion != null) {
            lines.add("effects version " + effectsVersion + " is active");
        }
        return lines;
    }

    private CliTextTable table() {
        CliTextTable table = node == leader
                ? new CliTextTable("node", "address", "behind", "silent ms", "supports")
                : new CliTextTable("node", "address", "supports");
        for (MemberRow member : members) {
            String supported = Objects.toString(member.supportedEffectsVersion(), "unknown");
            Replication replication = member.replication();
            if (replication == null) {
                table.add(member.node(), member.address(), supported);
            } else {
                table.add(member.node(), member.address(), replication.behind(), replication.silentMs(), supported);
            }
        }
        return table;
    }
}
