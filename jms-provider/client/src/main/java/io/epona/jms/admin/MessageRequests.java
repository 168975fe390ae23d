package io.epona.jms.admin;

import static io.epona.jms.link.AdminRequest.flag;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.request.BulkRequest;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MoveMessagesEncoder;
import io.epona.protocol.wire.PurgeMessagesEncoder;
import io.epona.protocol.wire.ReplayMessagesEncoder;
import io.epona.protocol.wire.RescheduleMessagesEncoder;
import java.util.List;

/** Defines the requests for the messages of a queue, and for replays. */
final class MessageRequests {
    private MessageRequests() {}

    /**
     * @param isForced whether to purge even while a restarted broker still waits for clients to report their
     *     unacknowledged messages
     */
    static BulkRequest purge(String queue, String selector, boolean isForced) {
        return (cursor, count) -> new AdminRequest<>(
                count == 0 ? Protocol.COUNT_VERSION : Protocol.MIN_VERSION,
                ShardRouting.WHERE_PRESENT,
                BulkStepResult.class,
                "purge queue=" + queue,
                List.of(queue, selector),
                (request, buffer, offset, header) -> new PurgeMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .force(flag(isForced))
                        .queue(queue)
                        .selector(selector)
                        .encodedLength());
    }

    /** Moves messages within each shard. */
    static BulkRequest move(String queue, MoveTarget target, String selector) {
        return move(queue, target, selector, MoveMessagesEncoder.targetShardNullValue());
    }

    /** Moves the messages that belong on one shard of the target. */
    static BulkRequest move(String queue, MoveTarget target, String selector, int targetShard) {
        return (cursor, count) -> new AdminRequest<>(
                target.isQueue() ? Protocol.MIN_VERSION : Protocol.MOVE_TO_SUBSCRIPTION_VERSION,
                ShardRouting.WHERE_PRESENT,
                BulkStepResult.class,
                "move queue=" + queue + " target=" + target.destination(),
                List.of(queue, selector, target.destination(), target.clientId(), target.subscription()),
                (request, buffer, offset, header) -> new MoveMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .targetShard((short) targetShard)
                        .queue(queue)
                        .selector(selector)
                        .target(target.destination())
                        .clientId(target.clientId())
                        .subscription(target.subscription())
                        .encodedLength());
    }

    /** @param dueMs the new delivery time; 0 delivers at once, a negative value removes the messages */
    static BulkRequest reschedule(String queue, String selector, long dueMs) {
        return (cursor, count) -> new AdminRequest<>(
                ShardRouting.WHERE_PRESENT,
                BulkStepResult.class,
                "reschedule queue=" + queue,
                List.of(queue, selector),
                (request, buffer, offset, header) -> new RescheduleMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .dueMs(dueMs)
                        .queue(queue)
                        .selector(selector)
                        .encodedLength());
    }

    /**
     * Starts a replay, runs one step of it, or releases its name.
     *
     * @param name under which the broker finds the replay again, empty for none
     * @param cursor where to continue, with the replay number as its last message; {@link QueueCursor#START} starts a
     *     new replay, or releases the name of any
     */
    static AdminRequest<BulkStepResult> replay(
            Replay replay, String name, QueueCursor cursor, boolean isToBeForgotten) {
        return new AdminRequest<>(
                ShardRouting.unpartitioned(replay.source(), replay.isOfQueue(), "replay"),
                BulkStepResult.class,
                (isToBeForgotten ? "forget " : "") + "replay source=" + replay.source() + " target=" + replay.target(),
                List.of(replay.source(), replay.selector(), replay.target(), name),
                (request, buffer, offset, header) -> new ReplayMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(replay.isOfQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC)
                        .replay(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .fromMs(replay.from().toEpochMilli())
                        .toMs(replay.to() == null ? 0 : replay.to().toEpochMilli())
                        .forget(flag(isToBeForgotten))
                        .source(replay.source())
                        .selector(replay.selector())
                        .target(replay.target())
                        .name(name)
                        .encodedLength());
    }
}
