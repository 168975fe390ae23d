package io.epona.broker.admin.handover;

import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.admin.report.ShardBacklogReport;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;

/**
 * Reports the queues whose messages this shard could not hand over in a planned move. The report's argument is the map
 * with which the move would start. A full scan would read each message twice, so it examines only about the first
 * thousand of each queue. It changes nothing.
 */
public final class MoveCheckReport implements Report<ShardBacklogRow> {
    /** The maximum destination numbers examined for one page. */
    private static final int SCAN_LIMIT = 2_000;

    private final DestinationRegistry destinations;
    private final ShardMapHandler maps;
    private final QueuedMessageReader reader;

    public MoveCheckReport(DestinationRegistry destinations, ShardMapHandler maps, QueuedMessageReader reader) {
        this.destinations = destinations;
        this.maps = maps;
        this.reader = reader;
    }

    @Override
    public void fill(ReportPageBuilder<ShardBacklogRow> page, String about, long after)
            throws RequestRejectedException {
        if (about.isEmpty()) {
            return;
        }
        page.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
        ShardRule rule = maps.checkPlanned(about).moving();
        int shard = destinations.shards().shard();
        if (rule == null || !ShardSets.contains(rule.sources(), shard)) {
            return;
        }
        if (after == 0) {
            destinations
                    .queuesAndSubscriptions()
                    .filter(queue -> !queue.isDurable() && hasBacklog(rule, queue))
                    .takeWhile(_ -> !page.isFull())
                    .forEach(queue -> add(page, queue, HandoverSource.NOT_DURABLE));
        }
        // The cursor is the next destination number.
        new PageScan(page, rule, Math.max(1, after)).run();
    }

    private static boolean hasBacklog(ShardRule rule, MessageQueue queue) {
        QueueName name = queue.fullName();
        return queue.messageCount() > 0 && rule.concerns(name.destination(), !name.isTopic());
    }

    /** Examines the queues of one page, and keeps its place while it waits for a read. */
    private final class PageScan {
        private final ReportPageBuilder<ShardBacklogRow> page;
        private final ShardRule rule;
        private final MovingKeys keys;
        private final QueueScanBudget budget = new QueueScanBudget();
        private final long first;
        private long number;
        /** Null before the scan of a queue. */
        private QueueIterator iterator;

        private int visitedCount;

        PageScan(ReportPageBuilder<ShardBacklogRow> page, ShardRule rule, long first) {
            this.page = page;
            this.rule = rule;
            this.keys = new MovingKeys(rule, destinations.policies(), reader);
            this.first = destinations.numberAfter(first - 1);
            this.number = this.first;
            budget.refill(1);
        }

        void run() {
            budget.endScan();
            for (; number != 0; number = destinations.numberAfter(number)) {
                if (visitedCount == SCAN_LIMIT || page.isFull()) {
                    page.continueAfter(number);
                    return;
                }
                MessageQueue queue = destinations.queueByNumber((int) number);
                if (queue != null && queue.isDurable() && hasBacklog(rule, queue)) {
                    add(page, queue, obstacle(queue));
                }
                if (budget.isAwaitingRead()) {
                    page.continueAfterRead(this::run);
                    return;
                } else if (budget.isSpent()) {
                    // A queue that had only the rest of the budget gets a page of its own.
                    page.continueAfter(number == first ? number + 1 : number);
                    return;
                }
                iterator = null;
                visitedCount++;
            }
        }

        /** Returns why a queue's messages could not be handed over; null if the scan finds no reason. */
        private String obstacle(MessageQueue queue) {
            if (!page.authorizer().has(Permission.ADMINISTER, ConnectionAuthorizer.scopeOf(queue))) {
                return HandoverSource.NOT_ALLOWED;
            } else if (iterator == null) {
                iterator = new QueueIterator(queue, Long.MAX_VALUE, MessageQueue.PRIORITIES - 1, 0);
            }
            while (iterator.next(budget)) {
                int length = iterator.chunk().length(iterator.index());
                if (!keys.fetch(iterator.chunk(), iterator.index())
                        || length > BacklogTransfer.MAX_INLINE_LENGTH
                                && !reader.fetch(iterator.chunk(), iterator.index())) {
                    iterator.awaitRead(budget);
                    break;
                }
                int target = keys.targetOf(iterator.chunk(), iterator.index());
                budget.chargeMessage(length, 0);
                if (target == MovingKeys.UNKNOWN) {
                    return QueueSweep.UNKNOWN_KEY;
                } else if (target != MovingKeys.STAYS && length > BacklogTransfer.MAX_INLINE_LENGTH) {
                    // The length of an entry includes an external body, which can move.
                    StoredMessage message = reader.intact(iterator.chunk(), iterator.index());
                    if (message != null && message.length() > BacklogTransfer.MAX_INLINE_LENGTH) {
                        return QueueSweep.TOO_LONG;
                    }
                }
            }
            return null;
        }
    }

    /** @param reason null for no row */
    private static void add(ReportPageBuilder<ShardBacklogRow> page, MessageQueue queue, String reason) {
        if (reason != null) {
            page.add(new ShardBacklogRow("backlog", ShardBacklogReport.describe(queue) + " reason=\"" + reason + '"'));
        }
    }
}
