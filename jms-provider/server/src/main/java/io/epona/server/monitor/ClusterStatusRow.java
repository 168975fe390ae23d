package io.epona.server.monitor;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;

/**
 * A view of a cluster, as the JSON of {@code /api/cluster} and {@code epona cluster status --url}. Field names are
 * stable.
 *
 * @param leader -1 if there is none
 * @param clusterId text, because JavaScript would round a number of 64 bits; empty if unknown
 */
public record ClusterStatusRow(
        @Metric(name = "node", help = "Number of this node") int node,
        String role,
        int leader,

        @Column("majority")
        @Metric(name = "has_quorum", help = "1 while this node sees a leader and a quorum of healthy members")
        boolean hasQuorum,

        @Metric(name = "quorum_size", help = "Members required to commit")
        long quorum,

        @Metric(name = "healthy_members", help = "Members that this node sees as leader or follower")
        long healthy,

        String clusterId,
        @Column("alarm") boolean hasAlarm,
        @Column(omit = IF_NULL) Integer effectsVersion,

        @Metric(name = "elections_total", help = "Leader elections that this node has seen")
        long elections,

        @Metric(name = "resyncs_total", help = "Resyncs of this node from another member")
        long resyncs,

        @Metric(name = "resync_copied_bytes", help = "Bytes copied by the current resync; 0 if none is running")
        long resyncCopiedBytes,

        @Metric(name = "resync_size_bytes", help = "Total bytes that the current resync must copy")
        long resyncTotalBytes,

        @Metric(
                name = "dropped_datagrams_total",
                help = "Datagrams dropped because they were altered, replayed or not from a member")
        long droppedDatagrams,

        List<MemberStatusRow> members,
        List<HealthFinding> findings)
        implements Row {
    private static final int NO_LEADER = -1;

    /** The whole view, with its members and findings. */
    public static ClusterStatusRow of(ClusterView view) {
        ClusterView.Counters counters = view.counters();
        OptionalInt effectsVersion = activeEffectsVersion(view);
        return new ClusterStatusRow(
                view.node(),
                view.self().role().label(),
                view.leader().map(Member::node).orElse(NO_LEADER),
                view.hasQuorum(),
                view.quorum(),
                view.healthyCount(),
                view.clusterId() == 0 ? "" : HexFormat.of().toHexDigits(view.clusterId()),
                view.members().stream().anyMatch(member -> !member.alarm().isEmpty()),
                effectsVersion.isPresent() ? effectsVersion.getAsInt() : null,
                counters.elections(),
                counters.resyncs(),
                counters.resyncCopiedBytes(),
                counters.resyncTotalBytes(),
                counters.droppedDatagrams(),
                view.members().stream()
                        .map(member -> MemberStatusRow.of(view, member))
                        .toList(),
                ClusterHealthFindings.in(view));
    }

    /**
     * The highest that any member reports, since a follower may not have the activation yet; empty if none reports one.
     */
    public static OptionalInt activeEffectsVersion(ClusterView view) {
        return view.members().stream()
                .mapToInt(Member::activeEffectsVersion)
                .filter(version -> version != 0)
                .max();
    }
}
