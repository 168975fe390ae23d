package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueName;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import org.agrona.concurrent.EpochClock;

/**
 * Keeps a move's target from delivering the keys that it gains, until the sources {@linkplain RemainingKeys report} that they have none of
 * their messages left. It also keeps that delay from costing messages: it spares them from expiry and eviction while they are held, and
 * while the consumers catch up. None of this is journaled, so all keys are held again after a restart. Event loop only.
 */
public final class ArrivingKeyHold {
    private final ShardMembership shards;
    private final DestinationPolicyResolver policies;
    private final QueuedMessageReader reader;
    private final EpochClock clock;
    private final QueueEntryFilter spared = this::sparesFromExpiry;

    /** The current move, and the earlier ones whose consumers may still be catching up; oldest first. */
    private final List<Move> moves = new ArrayList<>();

    /** Null unless this shard may get the sends that wait at a fence, or is a target. */
    private Move current;

    private ShardMap followed;

    private final class Move {
        private final ShardRule rule;
        private final MovingKeys keys;
        private final long startedMs = clock.time();
        private final Map<MessageQueue, Optional<QueueHold>> queues = new WeakHashMap<>();
        private final Map<Integer, Map<Long, RemainingKeys>> bySource = new HashMap<>();
        private long endedMs = Long.MAX_VALUE;

        Move(ShardRule rule) {
            this.rule = rule;
            this.keys = new MovingKeys(rule, policies, reader);
        }

        /** Null if the move does not concern the queue. */
        QueueHold holdOf(MessageQueue queue) {
            Optional<QueueHold> hold = queues.get(queue);
            if (hold == null) {
                hold = concerns(rule, queue) ? Optional.of(new QueueHold(startedMs)) : Optional.empty();
                hold.filter(unused -> this != current).ifPresent(this::release);
                queues.put(queue, hold);
            }
            return hold.orElse(null);
        }

        void end() {
            endedMs = clock.time();
            bySource.clear();
            queues.values().forEach(hold -> hold.ifPresent(this::release));
        }

        private void release(QueueHold hold) {
            hold.update(RemainingKeys.NONE, endedMs);
        }
    }

    public ArrivingKeyHold(DestinationPolicyResolver policies, QueuedMessageReader reader, EpochClock clock) {
        this.policies = policies;
        this.shards = policies.shards();
        this.reader = reader;
        this.clock = clock;
    }

    /** Whether a rule places any of a queue's messages. */
    public static boolean concerns(ShardRule rule, MessageQueue queue) {
        QueueName name = queue.fullName();
        return rule.concerns(name.destination(), !name.isTopic());
    }

    /** Notices the start and the end of a move, and forgets old ones. */
    void onDutyCycle() {
        follow();
        if (!moves.isEmpty() && clock.time() - moves.get(0).endedMs > QueueHold.MAX_CATCH_UP_MS) {
            moves.remove(0);
        }
    }

    /** A move counts from its fence, since a message's time to live runs while its sender waits there. */
    private void follow() {
        if (shards.map() == followed) {
            return;
        }
        followed = shards.map();
        ShardRule rule = followed.moving();
        if (current != null && (rule == null || !rule.isSameMove(current.rule))) {
            current.end();
            current = null;
        }
        if (rule != null && rule.phase() == MovePhase.ASSIGNED && shards.arriving() == null) {
            moves.remove(current);
            current = null;
        } else if (rule != null && current == null) {
            current = new Move(rule);
            moves.add(current);
        }
    }

    /** Null unless the queue's keys are arriving. */
    private QueueHold holdOf(MessageQueue queue) {
        follow();
        return current == null || shards.arriving() == null ? null : current.holdOf(queue);
    }

    /**
     * Takes a source's reports for the current map, in which the move is assigned and this shard is a target.
     *
     * @param ids the queues to which they apply, with the ids that the reports have for them
     */
    public void onReports(int source, Map<Long, RemainingKeys> reports, Map<MessageQueue, Long> ids) {
        follow();
        current.bySource.put(source, reports);
        if (ShardSets.of(current.bySource.keySet()) != current.rule.sources()) {
            return;
        }
        ids.forEach((queue, id) -> {
            RemainingKeys remaining = current.bySource.values().stream()
                    .map(each -> each.get(id))
                    .filter(Objects::nonNull)
                    .reduce(RemainingKeys::and)
                    .orElse(RemainingKeys.NONE);
            current.holdOf(queue).update(remaining, clock.time());
        });
    }

    /** Called when a batch was added to a queue. */
    public void onStored(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        if (hold != null) {
            hold.onInserted();
        }
    }

    /** Whether a queue must deliver nothing: all its keys are arriving, or the shard was too old to tell them apart when that began. */
    boolean holdsAll(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        return hold != null
                && (shards.incoming().mapVersion() == 0
                        || hold.holdsAllKeys()
                                && !ShardSets.contains(current.rule.initialShards(), shards.shard())
                                && !queue.fullName().isWildcard());
    }

    /** Accepts what a queue may deliver now; null for everything. */
    QueueEntryFilter filterFor(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        return hold == null ? null : hold.filter(current.keys, shards.incoming());
    }

    private boolean holds(MessageQueue queue, QueueEntryChunk chunk, int index) {
        return holdOf(queue) != null && (holdsAll(queue) || !filterFor(queue).matches(chunk, index));
    }

    /** The time that a queue's consumers have lost by moves, and may not have made up for yet; usually 0. */
    public long lagMs(MessageQueue queue) {
        follow();
        long lagMs = 0;
        for (int i = 0; i < moves.size() && isConsumed(queue); i++) {
            QueueHold hold = moves.get(i).holdOf(queue);
            lagMs = Math.max(lagMs, hold == null ? 0 : hold.lagMs(clock.time()));
        }
        return lagMs;
    }

    /** An application that opens a consumer for each message has none for much of the time. */
    private static boolean isConsumed(MessageQueue queue) {
        return queue.attachedCount() > 0;
    }

    /** The filter for {@link #sparesFromExpiry}; null if that is false for all messages. */
    QueueEntryFilter spared() {
        follow();
        return moves.isEmpty() ? null : spared;
    }

    /** Whether a message that has expired may have done so only because of a move. */
    boolean sparesFromExpiry(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        long lagMs = lagMs(queue);
        return lagMs > 0 && !chunk.isExpired(index, clock.time() - lagMs)
                || isConsumed(queue)
                        && holds(queue, chunk, index)
                        && !chunk.isExpired(index, holdOf(queue).waitingSinceMs());
    }

    /** By how much a delivery's expiration must be postponed, since clients drop expired messages too; usually 0. */
    long extensionMs(QueueEntryChunk chunk, int index) {
        if (moves.isEmpty() || chunk.expirationMs(index) == 0) {
            return 0;
        }
        long lagMs = lagMs(MessageQueue.of(chunk));
        // It may wait in a prefetch buffer behind all that was held.
        return chunk.isExpired(index, clock.time() + 2 * lagMs + QueueHold.MIN_CATCH_UP_MS) ? lagMs : 0;
    }

    /** Whether a queue with this oldest ready message may exceed its limit only because of a move. */
    boolean sparesFromEviction(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        return lagMs(queue) > 0 || isLeaving(queue) || isConsumed(queue) && holds(queue, chunk, index);
    }

    /** Whether a queue with consumers gets no more messages here, and exceeds a limit only by those that the move recalls from them. */
    public boolean isLeaving(MessageQueue queue) {
        ShardRule rule = shards.map() == null ? null : shards.map().moving();
        return rule != null
                && rule.phase() == MovePhase.ASSIGNED
                && !ShardSets.contains(rule.finalShards(), shards.shard())
                && queue.consumerCount() > 0
                && !queue.fullName().isWildcard()
                && concerns(rule, queue);
    }
}
