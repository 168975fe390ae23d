package io.epona.broker.admin.report;

import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ShardHealthRow;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.ShardTask;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.protocol.shard.SupervisorState;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.EpochClock;

/** Reports this broker's state as a shard, in one row. The row's map is empty if the broker is not a shard. */
public final class ShardReport implements Report<ShardRow> {
    private static final Pattern CHECK = Pattern.compile(ShardRow.CHECK + "(\\d{1,18}) (epona(\\+tls)?://[^?\\s]+)");

    private final DestinationRegistry destinations;
    private final MessageNumberSequence numbers;
    private final XaBranchStore branches;
    private final ShardMapHandler maps;
    private final ShardConnections connections;
    private final AccessControl access;
    private final EpochClock clock;

    public ShardReport(
            DestinationRegistry destinations,
            MessageNumberSequence numbers,
            XaBranchStore branches,
            ShardMapHandler maps,
            ShardConnections connections,
            AccessControl access,
            EpochClock clock) {
        this.clock = clock;
        this.access = access;
        this.destinations = destinations;
        this.numbers = numbers;
        this.branches = branches;
        this.maps = maps;
        this.connections = connections;
    }

    @Override
    public void fill(ReportPageBuilder<ShardRow> page, String about, long after) throws RequestRejectedException {
        ShardMembership shards = destinations.shards();
        List<String> behind = connections.behind();
        page.add(new ShardRow(
                shards.shard(),
                shards.durableMap() == null ? "" : shards.durableMap().toString(),
                ShardTask.textOf(shards.isRestored() ? null : shards.task().durable()),
                maps.whyUnfit(),
                numbers.last(),
                destinations
                        .queuesAndSubscriptions()
                        .mapToLong(MessageQueue::messageCount)
                        .sum(),
                branches.all().stream().filter(XaBranch::isCrossShard).count(),
                health(shards),
                behind.size(),
                behind.isEmpty() ? "" : behind.getFirst(),
                access.users().accessHash(),
                shards.whyMissing(),
                supervisor(page, about).toString(),
                access.users().accessHashesBySetting(),
                !shards.isRequired(),
                String.join(",", shards.supervised().absentGateways())));
    }

    private ShardHealthRow health(ShardMembership shards) {
        long oldestUnsettledMs = branches.all().stream()
                .filter(XaBranch::isCrossShard)
                .mapToLong(branch -> Math.max(0, clock.time() - branch.preparedMs()))
                .max()
                .orElse(0);
        return new ShardHealthRow(
                shards.restoredFromMs(),
                maps.movePhaseMs(),
                oldestUnsettledMs,
                shards.map() == null ? 0 : ShardDefinitionReport.hash(destinations));
    }

    private SupervisorState supervisor(ReportPageBuilder<ShardRow> page, String about) throws RequestRejectedException {
        SupervisedShard supervised = destinations.shards().supervised();
        if (!about.startsWith(ShardRow.CHECK)) {
            return supervised.state();
        }
        // The supervisor presents its credentials there, as it would to a shard that this user has added.
        page.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
        Matcher check = CHECK.matcher(about);
        if (!check.matches()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "a check needs a number and a TCP URI without options");
        }
        return supervised.request(new SupervisedShard.Check(Long.parseLong(check.group(1)), check.group(2)));
    }
}
