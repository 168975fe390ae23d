package io.epona.jms.admin;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BulkRequest;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/** Runs an operation on the messages of all shards, as a series of bounded requests. Thread-safe; methods block. */
final class BulkOperations {
    private final ShardFanOut fanOut;

    BulkOperations(ShardFanOut fanOut) {
        this.fanOut = fanOut;
    }

    /** Divides a bulk operation into requests, which each shard runs in turn. */
    interface Plan {
        /** Rejects a pass over these shards, or prepares it. */
        List<BulkRequest> prepare(List<AdminSession> shards) throws JMSException;

        /** Called after a step that has handled no message and is not the last, or whose response was lost. */
        default void onUnfinished(AdminSession shard) throws JMSException {}
    }

    /**
     * Runs a bulk operation on one shard after the other, within one limit. A message that it has handled must no
     * longer match.
     */
    MessagesHandled run(BulkRequest request, long limit, LongConsumer progress) throws JMSException {
        return run(request.routing(), shards -> List.of(request), limit, progress);
    }

    /** Counts the messages that a purge would remove. Its steps may remove none, which makes the broker count. */
    MessageCount count(BulkRequest purge) throws JMSException {
        BulkRequest count = (cursor, ignored) -> purge.step(cursor, 0);
        BulkProgress progress = new BulkProgress(Long.MAX_VALUE, () -> true, total -> {});
        MessagesHandled found = run(purge.routing(), shards -> List.of(count), progress);
        return new MessageCount(found.count(), found.leftInFlight(), progress.lastMessage());
    }

    /** Runs a purge that ends at the last message of a count, and not at the last one of now. */
    MessagesHandled purgeUpTo(BulkRequest purge, long limit, long lastMessage) throws JMSException {
        // The broker would take 0 for now.
        long last = Math.max(1, lastMessage);
        BulkRequest bounded =
                (cursor, count) -> purge.step(new QueueCursor(last, cursor.priority(), cursor.afterMessage()), count);
        return run(bounded, limit, total -> {});
    }

    /** Runs a bulk operation with a plan for each {@linkplain #pass pass}. */
    MessagesHandled run(ShardRouting routing, Plan plan, long limit, LongConsumer listener) throws JMSException {
        return run(routing, plan, new BulkProgress(limit, () -> false, listener));
    }

    /** The same for an operation whose messages may still match after it; the progress knows whether they do. */
    MessagesHandled run(ShardRouting routing, Plan plan, BulkProgress progress) throws JMSException {
        while (true) {
            ShardMap map = fanOut.map();
            long leftInFlight = pass(routing, plan, progress);
            if (!hasChangedSince(map) || progress.isAtLimit()) {
                return progress.result(leftInFlight);
            }
            progress.onFurtherPass();
        }
    }

    private boolean hasChangedSince(ShardMap map) {
        return map != null && fanOut.map().version() != map.version();
    }

    /**
     * The sources of a handover come first, so that no message can pass from a shard that is still to come to one that
     * is done. If a move begins meanwhile, that order may be wrong, and the shards need another pass.
     *
     * @return how many messages were left because they are in flight
     */
    private long pass(ShardRouting routing, Plan plan, BulkProgress progress) throws JMSException {
        ShardMap map = fanOut.map();
        List<AdminSession> shards = fanOut.select(routing).stream()
                .sorted(Comparator.comparingInt(shard -> map == null ? 0 : map.handoverRank(shard.shard())))
                .toList();
        List<BulkRequest> requests = plan.prepare(shards);
        List<Long> leftInFlight = ShardFanOut.wherePresent(shards, routing, shard -> {
            long skipped = 0;
            for (BulkRequest request : requests) {
                // After a change of the map, this shard's messages could overtake those that an earlier one has left.
                if (hasChangedSince(map)) {
                    break;
                }
                skipped += inSteps(shard, request, plan, progress);
            }
            return skipped;
        });
        return leftInFlight.stream().reduce(0L, Long::sum);
    }

    private static long inSteps(AdminSession shard, BulkRequest request, Plan plan, BulkProgress progress)
            throws JMSException {
        long leftInFlight = 0;
        QueueCursor cursor = QueueCursor.START;
        boolean isComplete = false;
        OptionalLong awaitedOnLink = OptionalLong.empty();
        while (!isComplete && !progress.isAtLimit()) {
            AdminRequest<BulkStepResult> step = request.step(cursor, progress.nextStep());
            long link = shard.linkNumber();
            BulkStepResult result =
                    progress.isRepeatable() ? shard.call(step) : shard.callAtMostOnce(step, awaitedOnLink);
            awaitedOnLink = OptionalLong.empty();
            if (result == null) {
                progress.onResponseLost();
                plan.onUnfinished(shard);
                continue;
            }
            isComplete = result.isComplete();
            progress.onHandled(result.count());
            if (!isComplete && result.count() == 0) {
                // A transfer to another shard may have begun. The next step gets its outcome, unless the broker has
                // restarted, and would then begin another.
                awaitedOnLink = OptionalLong.of(link);
                plan.onUnfinished(shard);
            }
            leftInFlight += result.passedOver();
            cursor = result.cursor();
            progress.onRange(cursor.lastMessage());
        }
        return leftInFlight;
    }
}
