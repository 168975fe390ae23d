package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.ReverseQueueIterator;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.util.List;
import java.util.function.Function;

/**
 * Reports what keeps a move from ending on this shard: the moving rule's open transactions, its subscriptions that are
 * reading history, and its queues that have messages from before a message number, in that order. Without a number, it
 * reports all that keeps the shard from being empty. One page, which may leave the last rows out.
 */
public final class ShardBacklogReport implements Report<ShardBacklogRow> {
    private static final long ALL = Long.MAX_VALUE - 1;

    private final DestinationRegistry destinations;
    private final XaBranchStore branches;
    private final CronScheduleRegistry schedules;
    private final ShardConnections connections;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final Function<String, List<ShardBacklogRow>> handover;

    public ShardBacklogReport(
            DestinationRegistry destinations,
            XaBranchStore branches,
            CronScheduleRegistry schedules,
            ShardConnections connections,
            SubscriptionCatchUpCoordinator catchUp,
            Function<String, List<ShardBacklogRow>> handover) {
        this.handover = handover;
        this.destinations = destinations;
        this.branches = branches;
        this.schedules = schedules;
        this.connections = connections;
        this.catchUp = catchUp;
    }

    @Override
    public boolean awaitsDurability() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<ShardBacklogRow> page, String about, long after)
            throws RequestRejectedException {
        if (about.matches(ShardBacklogRow.COORDINATOR + "\\d{1,2}")) {
            addCoordinatedBy(page, Integer.parseInt(about.substring(ShardBacklogRow.COORDINATOR.length())));
            return;
        } else if (about.equals(ShardBacklogRow.HANDOVER) || about.startsWith(ShardBacklogRow.STALLS)) {
            addHandover(page, about);
            return;
        } else if (!about.matches("\\d{0,18}")) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "not a message number: about=" + about);
        }
        long last = about.isEmpty() ? ALL : Long.parseLong(about);
        ShardMap map = destinations.shards().map();
        ShardRule moving = last == ALL || map == null ? null : map.moving();
        connections
                .sending(sends -> sends.sendingAfter() <= last
                        && (moving == null || sends.targets().stream().anyMatch(target -> concerns(moving, target))))
                .forEach(connection -> add(page, ShardBacklogRow.TRANSACTION, connection));
        for (XaBranch branch : branches.all()) {
            if (branch.work().sendingAfter() <= last && (moving == null || sendsTo(moving, branch.work()))
                    || last == ALL && branch.isPrepared()) {
                add(page, ShardBacklogRow.TRANSACTION, "xid=" + branch.xid());
            }
        }
        // The rest of such a subscription's backlog is only in the journal.
        destinations
                .queuesAndSubscriptions()
                .filter(queue -> catchUp.isReadingHistory(queue) && isMoving(moving, queue))
                .forEach(queue -> add(page, ShardBacklogRow.BACKLOG, describe(queue) + ReasonTexts.CATCHING_UP));
        destinations
                .queuesAndSubscriptions()
                .filter(queue -> queue.messageCount() > 0 && !page.isFull() && !catchUp.isReadingHistory(queue))
                .filter(queue -> isMoving(moving, queue) && hasMessageUpTo(queue, last))
                .forEach(queue -> add(page, ShardBacklogRow.BACKLOG, describe(queue)));
        if (last == ALL) {
            branches.outcomes()
                    .pinned()
                    .forEach(outcome -> add(page, ShardBacklogRow.TRANSACTION, "xid=" + outcome.xid()));
            schedules.all().forEach(schedule -> add(page, "schedule", "name=" + schedule.name()));
            if (map != null && destinations.shards().shard() != 0) {
                connections.withTemporaries().forEach(connection -> add(page, ShardBacklogRow.TEMPORARY, connection));
            }
        }
    }

    private void addHandover(ReportPageBuilder<ShardBacklogRow> page, String about) throws RequestRejectedException {
        try {
            handover.apply(about).forEach(row -> add(page, row.kind(), row.subject()));
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, e.getMessage());
        }
    }

    /** Adds the prepared transactions that a shard coordinates, and that a third shard may have committed. */
    private void addCoordinatedBy(ReportPageBuilder<ShardBacklogRow> page, int shard) {
        for (XaBranch branch : branches.all()) {
            if (Integer.bitCount(branch.shards()) > 2 && branch.isCoordinatedBy(shard)) {
                add(
                        page,
                        ShardBacklogRow.TRANSACTION,
                        "xid=" + branch.xid() + " shards=" + ShardSets.list(branch.shards()));
            }
        }
    }

    /** @param moving null if all queues count */
    private static boolean isMoving(ShardRule moving, MessageQueue queue) {
        QueueName name = queue.fullName();
        return moving == null || moving.concerns(name.destination(), !name.isTopic());
    }

    private static boolean concerns(ShardRule rule, SendDestination target) {
        return rule.concerns(target.nameText(), target.isQueue());
    }

    /**
     * Whether an XA branch has sent to a rule's destinations. Messages that it has consumed are ignored here, because
     * they still count as the backlog of their queues.
     */
    private boolean sendsTo(ShardRule rule, XaBranchWork work) {
        boolean[] isFound = {false};
        work.forEachSent((message, send) -> isFound[0] = isFound[0]
                || (send.sendDestination() == null ? concerns(rule, message) : concerns(rule, send.sendDestination())));
        return isFound[0]
                || work.spilledSends().stream()
                        .flatMap(spilled -> spilled.transaction().parts().stream())
                        .anyMatch(part -> concerns(rule, part));
    }

    /** Whether a recovered message may be for a rule's destinations. One that cannot be read may be for any. */
    private static boolean concerns(ShardRule rule, StoredMessage message) {
        EncodedMessage encoded = new EncodedMessage();
        return !encoded.wrap(message.buffer(), message.offset(), message.length())
                || rule.concerns(encoded.text(EncodedMessage.MessagePart.DESTINATION), encoded.isForQueue());
    }

    /**
     * Whether a large transaction's sends may be for a rule's destinations. If their destination was deleted, they may
     * be for any, because the commit looks it up by name.
     */
    private boolean concerns(ShardRule rule, LargeTransaction.DestinationSends part) {
        if (part.sendDestination() != null) {
            return concerns(rule, part.sendDestination());
        }
        MessageQueue queue = destinations.queueByNumber(part.destination());
        Topic topic = destinations.topicByNumber(part.destination());
        return queue != null ? rule.concerns(queue.name(), true) : topic == null || rule.concerns(topic.name(), false);
    }

    private static void add(ReportPageBuilder<ShardBacklogRow> page, String kind, String subject) {
        if (!page.isFull()) {
            page.add(new ShardBacklogRow(kind, subject));
        }
    }

    private static boolean hasMessageUpTo(MessageQueue queue, long last) {
        return new ReverseQueueIterator(queue, last).countRemaining() > 0;
    }

    /** Names a queue with its counts. */
    public static String describe(MessageQueue queue) {
        return name(queue) + " messages=" + queue.messageCount() + " delayed=" + queue.delayedCount() + " consumers="
                + queue.consumerCount();
    }

    /** Names a queue or subscription. */
    public static String name(MessageQueue queue) {
        QueueName name = queue.fullName();
        return "destination=" + name.uri()
                + (name.subscription().isEmpty() ? "" : " subscription=" + name.subscription());
    }
}
