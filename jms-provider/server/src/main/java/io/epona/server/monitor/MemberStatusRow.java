package io.epona.server.monitor;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/** A member in a {@link ClusterStatusRow}. */
public record MemberStatusRow(
        int node,
        String address,
        String role,
        @Column(omit = IF_EMPTY) int supportedEffectsVersion,
        long term,
        long logPosition,

        @Metric(
                name = "lag_bytes",
                help = "Replication lag of the member's commit position behind the leader's; 0 without a leader")
        long behind,

        @Metric(name = "lag_seconds", help = "Time since the member was last in sync with the leader")
        long lagMs,

        @Metric(name = "silence_seconds", help = "Time since the member last responded to this node")
        long silentMs,

        @Metric(
                name = "clock_offset_seconds",
                help = "How far the member's clock is ahead of the median of all members' clocks; 0 if it is not known")
        long clockOffsetMs,

        @Column("healthy") @Metric(name = "healthy", help = "1 while the `member` is leader or follower")
        boolean isHealthy,

        boolean canStop,

        @Column("encrypted") @Metric(name = "encrypted", help = "1 if traffic with the member is encrypted")
        boolean isEncrypted,

        String alarm,
        String reloadError,
        @Column(omit = IF_NULL) Long diskFreeBytes,
        @Column(omit = IF_EMPTY) long syncMicros)
        implements Row {
    static MemberStatusRow of(ClusterView view, Member member) {
        ClusterView.Disk disk = view.diskOf(member);
        return new MemberStatusRow(
                member.node(),
                member.address(),
                member.role().label(),
                member.supportedEffectsVersion(),
                member.term(),
                member.logPosition(),
                view.lag(member),
                member.lagMs(),
                member.silentMs(),
                view.clockOffsetMs(member),
                member.role().isHealthy(),
                view.canRestart(member.node()),
                member.isEncrypted(),
                member.alarm(),
                member.reloadError(),
                disk.freeBytes() < 0 ? null : disk.freeBytes(),
                disk.syncMicros());
    }
}
