package io.epona.broker.admin.report;

import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ShardConnections;
import io.epona.protocol.report.ShardRow;
import java.util.List;

/** Reports this broker as a shard, in one row. The map is empty if it is none. */
public final class ShardReport implements Report<ShardRow> {
    private final BrokerState state;
    private final ShardMapHandler maps;
    private final ShardConnections connections;
    private final AccessControl access;

    public ShardReport(BrokerState state, ShardMapHandler maps, ShardConnections connections, AccessControl access) {
        this.access = access;
        this.state = state;
        this.maps = maps;
        this.connections = connections;
    }

    @Override
    public void fill(ReportPageBuilder<ShardRow> page, String about, long after) {
        ShardMembership shards = state.destinations().shards();
        List<String> behind = connections.behind();
        page.add(new ShardRow(
                shards.shard(),
                shards.durableMap() == null ? "" : shards.durableMap().toString(),
                maps.whyUnfit(),
                state.numbers().last(),
                state.destinations()
                        .queuesAndSubscriptions()
                        .mapToLong(MessageQueue::messageCount)
                        .sum(),
                state.branches().all().stream()
                        .filter(branch -> branch.shards() != 0)
                        .count(),
                behind.size(),
                behind.isEmpty() ? "" : behind.get(0),
                access.users().accessHash()));
    }
}
