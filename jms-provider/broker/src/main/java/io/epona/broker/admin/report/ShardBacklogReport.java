package io.epona.broker.admin.report;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;

/**
 * Reports what keeps a move from ending on this shard: the open transactions, and the queues of the moving rule, that have messages from
 * before a message number. Without a number, it reports all that keeps the shard from being empty. One page, which may leave rows out.
 */
public final class ShardBacklogReport implements Report<ShardBacklogRow> {
    private static final long ALL = Long.MAX_VALUE - 1;

    private final BrokerState state;
    private final ShardConnections connections;

    public ShardBacklogReport(BrokerState state, ShardConnections connections) {
        this.state = state;
        this.connections = connections;
    }

    @Override
    public boolean awaitsDurability() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<ShardBacklogRow> page, String about, long after)
            throws RequestRejectedException {
        if (!about.matches("\\d{0,18}")) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "not a message number: about=" + about);
        }
        long last = about.isEmpty() ? ALL : Long.parseLong(about);
        connections.sendingSince(last).forEach(connection -> add(page, "transaction", connection));
        for (XaBranch branch : state.branches().all()) {
            if (branch.work().sendingAfter() <= last || last == ALL && branch.is(XaBranch.XaBranchState.PREPARED)) {
                add(page, "transaction", "xid=" + branch.xid());
            }
        }
        ShardMap map = state.destinations().shards().map();
        ShardRule moving = last == ALL || map == null ? null : map.moving();
        state.destinations()
                .queuesAndSubscriptions()
                .filter(queue -> queue.messageCount() > 0 && !page.isFull())
                .filter(queue -> moving == null
                        || moving.concerns(
                                queue.fullName().destination(),
                                !queue.fullName().isTopic()))
                .filter(queue -> hasMessageUpTo(queue, last))
                .forEach(queue -> add(page, "backlog", describe(queue)));
        if (last == ALL) {
            state.branches().outcomes().pinned().forEach(outcome -> add(page, "transaction", "xid=" + outcome.xid()));
            state.schedules().all().forEach(schedule -> add(page, "schedule", "name=" + schedule.name()));
        }
    }

    private static void add(ReportPageBuilder<ShardBacklogRow> page, String kind, String subject) {
        if (!page.isFull()) {
            page.add(new ShardBacklogRow(kind, subject));
        }
    }

    private static boolean hasMessageUpTo(MessageQueue queue, long last) {
        QueueIterator iterator = new QueueIterator(queue, last, MessageQueue.PRIORITIES - 1, 0);
        QueueScanBudget budget = new QueueScanBudget();
        while (!iterator.isAtEnd()) {
            budget.refill(1);
            if (iterator.next(budget)) {
                return true;
            }
        }
        return false;
    }

    private static String describe(MessageQueue queue) {
        QueueName name = queue.fullName();
        return "destination=" + name.uri()
                + (name.subscription().isEmpty() ? "" : " subscription=" + name.subscription()) + " messages="
                + queue.messageCount() + " delayed=" + queue.delayedCount() + " consumers=" + queue.consumerCount();
    }
}
