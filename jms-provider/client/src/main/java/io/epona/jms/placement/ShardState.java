package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.AdminSession;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardTask;
import io.epona.protocol.shard.SupervisorState;
import jakarta.jms.JMSException;
import java.util.List;

/**
 * A broker's own report of itself as a shard.
 *
 * @param map null if it is no shard
 * @param task the pending drain or cancellation, which only shard 0 has; null for none
 * @param whyUnfit why the broker cannot become a shard; empty if it can
 * @param lastMessage the number of its last message
 * @param restoredFromMs the time of the backup while it {@link #isRestored}
 * @param behind how many connections have yet to apply the map
 * @param firstBehind describes one of them
 * @param accessHash of its users, roles and permissions
 * @param supervisor the state of its own connection to the other shards
 */
public record ShardState(
        int shard,
        ShardMap map,
        ShardTask task,
        String whyUnfit,
        long lastMessage,
        long messages,
        long inDoubt,
        long restoredFromMs,
        long behind,
        String firstBehind,
        long accessHash,
        SupervisorState supervisor) {
    public static ShardState read(AdminSession broker) throws JMSException {
        ShardRow row =
                broker.session().administration().firstRow(ReportType.SHARD, "").orElseThrow();
        String map = row.map();
        return new ShardState(
                row.shard(),
                map.isEmpty() ? null : ShardMap.parse(map),
                ShardTask.parse(row.task()),
                row.unfit(),
                row.lastMessage(),
                row.messages(),
                row.inDoubt(),
                row.health().restoredFromMs(),
                row.behind(),
                row.firstBehind(),
                row.accessHash(),
                SupervisorState.parse(row.supervisor()));
    }

    /**
     * Describes the open transactions and the backlogs that keep a move from ending.
     *
     * @param about the last message number that counts; empty for all that the broker has; or the report's
     *     {@code coordinator=N} or {@code handover}
     */
    static List<MoveBlocker> backlog(AdminSession broker, String about) throws JMSException {
        return broker
                .session()
                .administration()
                .page(ReportType.SHARD_BACKLOG.name(), about, 0, Short.MAX_VALUE)
                .rows()
                .stream()
                .map(ReportType.SHARD_BACKLOG::read)
                .map(ReasonTexts::blockerOf)
                .toList();
    }

    /** Rejects a broker that cannot become a shard beside an existing one. */
    static void requireJoinable(AdminSession joiner, String address, AdminSession existing) throws JMSException {
        ShardState member = read(existing);
        ShardState state = read(joiner);
        state.requireFit(address);
        List<MoveBlocker> content = backlog(joiner, "");
        if (state.map() != null || !content.isEmpty()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "a new shard needs a new data directory: address=" + address
                            + (state.map() == null ? " has=\"" + content.get(0) + '"' : " isShard=" + state.shard()));
        } else if (state.accessHash != member.accessHash && state.accessHash != 0 && member.accessHash != 0) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "broker has other users, roles or permissions, give all shards the same files, also for quotas: address="
                            + address + " comparedWith=" + member.shard + AccessComparison.describe(joiner, existing));
        }
    }

    /** Whether the shard was restored alone, and has yet to be reconciled with the others. */
    boolean isRestored() {
        return restoredFromMs != 0;
    }

    /** Whether the broker is a shard of the deployment with this map. */
    boolean isOf(ShardMap deployment) {
        return map != null && map.id() == deployment.id();
    }

    void requireFit(String address) throws JMSException {
        if (!whyUnfit.isEmpty()) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, whyUnfit + ": address=" + address);
        }
    }
}
