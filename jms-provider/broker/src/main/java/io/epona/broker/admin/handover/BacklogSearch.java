package io.epona.broker.admin.handover;

import io.epona.broker.admin.report.ShardBacklogReport;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.HandoverScope;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.ObjLongConsumer;

/**
 * Finds the transfers that a source must hand over for one move, or for its own removal. It works on one queue until
 * that is complete or blocked. The search is not journaled, because a new one finds whatever is left.
 */
final class BacklogSearch {
    private final BacklogSelection selection;
    private final Deque<QueueSweep> sweeps = new ArrayDeque<>();
    private final Map<QueueSweep, Refusal> refusals = new HashMap<>();
    private final QueueScanBudget budget = new QueueScanBudget();
    /** How many sweeps in a row have had to wait. */
    private int waitingCount;

    private long lastStepNs;
    /** The sweep that found the open transfer; null if this search did not find it. */
    private QueueSweep current;

    /**
     * The result of a step: the messages of a transfer, or else what all remaining queues wait for. If it has neither,
     * the search is complete or needs another step.
     *
     * @param blocker empty for none
     */
    record Result(MessageQueue queue, int target, List<TakenMessage> transfer, String blocker) {}

    /** @param recall gets the queue and number of a message in flight, once a second while a move waits for it */
    BacklogSearch(
            BacklogSelection selection,
            DestinationRegistry destinations,
            QueuedMessageReader reader,
            ObjLongConsumer<MessageQueue> recall) {
        this.selection = selection;
        ShardMap map = destinations.shards().map();
        ShardRule rule = selection.scope() == HandoverScope.ALL ? null : map.moving();
        MovingKeys keys = rule == null ? null : new MovingKeys(rule, destinations.policies(), reader);
        List<MessageQueue> queues = destinations
                .queuesAndSubscriptions()
                .filter(queue -> queue.messageCount() > 0)
                // A short queue is released sooner if it need not wait for a long one.
                .sorted(Comparator.comparingLong(MessageQueue::messageCount).thenComparingInt(MessageQueue::number))
                .toList();
        for (MessageQueue queue : queues) {
            for (int target : ShardSets.list(targetsOf(queue.fullName(), map, rule))) {
                sweeps.add(new QueueSweep(queue, target, reader, keys, selection.lastMessage(), recall));
            }
        }
    }

    /**
     * The set of shards to which a queue's messages may have to go.
     *
     * @param moving null if the shard is being removed
     */
    private static int targetsOf(QueueName queue, ShardMap map, ShardRule moving) {
        if (moving != null) {
            return moving.concerns(queue.destination(), !queue.isTopic()) ? moving.targets() : 0;
        } else if (!queue.isTopic() && queue.destination().startsWith(TransactionStatusCheckProtocol.queueOf(""))) {
            // The requests are about this shard's own branches.
            return 0;
        }
        return ShardSets.of(ShardSets.lowest(map.shardsOf(queue.destination(), !queue.isTopic())));
    }

    /**
     * Whether this search can continue for a request, which needs the same scope and map version. The requests' last
     * message numbers may differ.
     */
    boolean isFor(BacklogSelection other) {
        return selection.scope() == other.scope() && selection.mapVersion() == other.mapVersion();
    }

    long mapVersion() {
        return selection.mapVersion();
    }

    long lastStepNs() {
        return lastStepNs;
    }

    /** The sweeps that are not complete yet. */
    List<QueueSweep> sweeps() {
        return List.copyOf(sweeps);
    }

    /** Whether the last step has stopped for a read. */
    boolean isAwaitingRead() {
        return budget.isAwaitingRead();
    }

    boolean isComplete() {
        return sweeps.isEmpty();
    }

    /**
     * Takes one bounded step.
     *
     * @param vetoes says why no message of a queue may be taken for a target now; null if they may
     */
    Result next(BiFunction<MessageQueue, Integer, String> vetoes, long nowNs) {
        lastStepNs = nowNs;
        budget.refill(1);
        while (!sweeps.isEmpty() && !budget.isSpent()) {
            QueueSweep sweep = sweeps.getFirst();
            refusals.computeIfPresent(sweep, (_, old) -> old.isRecent(nowNs) ? old : null);
            Refusal refusal = refusals.get(sweep);
            QueueSweep.Step step = sweep.next(
                    budget, refusal != null ? refusal.reason() : vetoes.apply(sweep.queue(), sweep.target()), nowNs);
            if (!step.transfer().isEmpty()) {
                waitingCount = 0;
                current = sweep;
                return new Result(sweep.queue(), sweep.target(), step.transfer(), "");
            } else if (step.isComplete()) {
                waitingCount = 0;
                refusals.remove(sweeps.removeFirst());
            } else if (step.obstacle() != null && ++waitingCount >= sweeps.size()) {
                waitingCount = 0;
                sweeps.add(sweeps.removeFirst());
                return new Result(null, 0, List.of(), describe(sweep.queue(), step.obstacle()));
            } else if (step.obstacle() != null) {
                sweeps.add(sweeps.removeFirst());
            }
        }
        return new Result(null, 0, List.of(), "");
    }

    private static String describe(MessageQueue queue, String reason) {
        return ReasonTexts.withReason("backlog " + ShardBacklogReport.describe(queue), reason);
    }

    /** @param refusal null if the target has stored the open transfer */
    void onSettled(Refusal refusal) {
        if (current != null && refusal == null) {
            current.onStored();
        } else if (current != null) {
            refusals.put(current, refusal);
        }
        current = null;
    }
}
