package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BulkRequest;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/** Runs an operation on the messages of all shards, as a series of bounded requests. Thread-safe; methods block. */
final class BulkOperations {
    private static final int STEP_MESSAGES = 1_000;

    private final ShardFanOut fanOut;

    BulkOperations(ShardFanOut fanOut) {
        this.fanOut = fanOut;
    }

    /** Divides a bulk operation into requests, which each shard runs in turn. */
    interface Plan {
        /** Rejects a pass over these shards, or prepares it. */
        List<BulkRequest> prepare(List<AdminSession> shards) throws JMSException;

        /** Called after a step that has handled no message, and is not the last. */
        default void onUnfinished(AdminSession shard) throws JMSException {}
    }

    /**
     * Runs a bulk operation on one shard after the other, within one limit. A message that it has handled must no
     * longer match.
     */
    MessagesHandled run(BulkRequest request, long limit, LongConsumer progress) throws JMSException {
        return run(request.routing(), shards -> List.of(request), limit, progress);
    }

    /** The same, with a plan for each {@linkplain #pass pass}. */
    MessagesHandled run(ShardRouting routing, Plan plan, long limit, LongConsumer progress) throws JMSException {
        ShardMap map = fanOut.map();
        MessagesHandled first = pass(routing, plan, limit, progress);
        if (!hasChangedSince(map) || first.count() == limit) {
            return first;
        }
        long left = limit == Long.MAX_VALUE ? limit : limit - first.count();
        MessagesHandled rest = run(routing, plan, left, done -> progress.accept(first.count() + done));
        return new MessagesHandled(first.count() + rest.count(), rest.leftInFlight());
    }

    /**
     * Like {@link #run}, for an operation after which the messages still match. Another pass finds them again, so only
     * the last counts.
     */
    MessagesHandled runInPlace(BulkRequest request, long limit, LongConsumer progress) throws JMSException {
        while (true) {
            ShardMap map = fanOut.map();
            MessagesHandled handled = pass(request.routing(), shards -> List.of(request), limit, progress);
            if (!hasChangedSince(map) || handled.count() == limit) {
                return handled;
            }
        }
    }

    private boolean hasChangedSince(ShardMap map) {
        return map != null && fanOut.map().version() != map.version();
    }

    /**
     * The sources of a handover come first, so that no message can pass from a shard that is still to come to one that
     * is done. If a move begins meanwhile, that order may be wrong, and the shards need another pass.
     */
    private MessagesHandled pass(ShardRouting routing, Plan plan, long limit, LongConsumer progress)
            throws JMSException {
        ShardMap map = fanOut.map();
        List<AdminSession> shards = fanOut.select(routing).stream()
                .sorted(Comparator.comparingInt(shard -> map == null ? 0 : map.handoverRank(shard.shard())))
                .toList();
        List<BulkRequest> requests = plan.prepare(shards);
        long[] count = {0};
        List<Long> leftInFlight = ShardFanOut.wherePresent(shards, routing, shard -> {
            long skipped = 0;
            for (BulkRequest request : requests) {
                long before = count[0];
                // After a change of the map, this shard's messages could overtake those that an earlier one has left.
                if (before > 0 && before == limit || hasChangedSince(map)) {
                    break;
                }
                long left = limit == Long.MAX_VALUE ? limit : limit - before;
                MessagesHandled handled = inSteps(shard, request, plan, left, done -> progress.accept(before + done));
                count[0] += handled.count();
                skipped += handled.leftInFlight();
            }
            return skipped;
        });
        return new MessagesHandled(count[0], leftInFlight.stream().reduce(0L, Long::sum));
    }

    private static MessagesHandled inSteps(
            AdminSession shard, BulkRequest request, Plan plan, long limit, LongConsumer progress) throws JMSException {
        if (limit < 1) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "limit must be at least 1: limit=" + limit);
        }
        long count = 0;
        long leftInFlight = 0;
        QueueCursor cursor = QueueCursor.START;
        boolean isComplete = false;
        while (!isComplete && count < limit) {
            BulkStepResult result = shard.call(request.step(cursor, (int) Math.min(STEP_MESSAGES, limit - count)));
            count += result.count();
            leftInFlight += result.passedOver();
            cursor = result.cursor();
            isComplete = result.isComplete();
            progress.accept(count);
            if (!isComplete && result.count() == 0) {
                plan.onUnfinished(shard);
            }
        }
        return new MessagesHandled(count, leftInFlight);
    }
}
