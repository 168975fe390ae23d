package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.storage.handover.IncomingHandover.SparedMove;
import io.epona.protocol.shard.HoldResolution;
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
 * Keeps a move's target from delivering the keys that it gains, until the sources {@linkplain RemainingKeys report}
 * that they have none of their messages left. It also keeps that delay from costing messages: it spares them from
 * expiry and eviction while they are held, and while the consumers catch up. Only the {@link #sparedMoves} are
 * journaled, so all keys are held again after a restart. Event loop only.
 */
public final class ArrivingKeyHold {
    /** For how long after a restart a queue without consumers may be one whose consumers have yet to reconnect. */
    private static final long RECONNECT_MS = 60_000;

    private final ShardMembership shards;
    private final DestinationPolicyResolver policies;
    private final QueuedMessageReader reader;
    private final EpochClock clock;
    private final QueueEntryFilter spared = this::sparesFromExpiry;

    /** The current move, and the earlier ones whose consumers may still be catching up; oldest first. */
    private final List<Move> moves = new ArrayList<>();

    /** Null unless this shard may get the sends that wait during a pause, or is a target. */
    private Move current;

    private ShardMap followed;
    private Runnable onMoveStarted = () -> {};

    /** 0 unless a restart has interrupted the sparing. */
    private long reconnectedMs;

    private final class Move {
        private final ShardRule rule;
        private final MovingKeys keys;
        private final long startedMs;
        private final Map<MessageQueue, Optional<QueueHold>> queues = new WeakHashMap<>();
        private final Map<Integer, Map<Long, RemainingKeys>> bySource = new HashMap<>();
        private long endedMs = Long.MAX_VALUE;

        /** A move from before the restart holds nothing, but each queue loses time until it has a consumer again. */
        private boolean isRecovered;

        Move(ShardRule rule, long startedMs) {
            this.startedMs = startedMs;
            this.rule = rule;
            this.keys = new MovingKeys(rule, policies, reader);
        }

        /** Null if the move does not concern the queue. */
        QueueHold holdOf(MessageQueue queue) {
            Optional<QueueHold> hold = queues.get(queue);
            if (hold == null) {
                hold = concerns(rule, queue) ? Optional.of(new QueueHold(startedMs)) : Optional.empty();
                hold.filter(_ -> this != current && !isRecovered).ifPresent(this::release);
                queues.put(queue, hold);
            }
            return hold.orElse(null);
        }

        long lagMs(MessageQueue queue) {
            QueueHold hold = holdOf(queue);
            long nowMs = clock.time();
            if (hold != null && isRecovered && !hold.isReleased()) {
                if (queue.attachedCount() == 0) {
                    return Math.max(1, nowMs - startedMs);
                }
                hold.update(RemainingKeys.NONE, Math.min(nowMs, endedMs));
            }
            return hold == null ? 0 : hold.lagMs(nowMs);
        }

        boolean isCaughtUp() {
            long nowMs = clock.time();
            return this != current
                    && nowMs >= (isRecovered ? endedMs : QueueHold.caughtUpMs(endedMs - startedMs, endedMs))
                    && queues.values().stream().flatMap(Optional::stream).allMatch(hold -> hold.lagMs(nowMs) == 0);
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
        shards.incoming().sparedMoves().forEach(this::recover);
    }

    private void recover(SparedMove recorded) {
        reconnectedMs = clock.time() + RECONNECT_MS;
        Move move = new Move(ShardRule.onFirstShard(recorded.destinations()), recorded.startedMs());
        move.isRecovered = true;
        move.endedMs = reconnectedMs;
        moves.add(move);
    }

    /** Sets the listener for the start of a move. */
    public void onMoveStarted(Runnable listener) {
        onMoveStarted = listener;
    }

    /** Forgets the moves whose consumers have caught up, and returns the others. */
    public List<SparedMove> sparedMoves() {
        follow();
        moves.removeIf(Move::isCaughtUp);
        return moves.stream()
                .map(move -> new SparedMove(move.startedMs, move.rule.destinations()))
                .distinct()
                .toList();
    }

    /** Whether a rule places any of a queue's messages. */
    public static boolean concerns(ShardRule rule, MessageQueue queue) {
        QueueName name = queue.fullName();
        return rule.concerns(name.destination(), !name.isTopic());
    }

    /** Notices the start and the end of a move. */
    void onDutyCycle() {
        follow();
    }

    /** A move counts from its pause, since consumers get nothing while the senders wait. */
    private void follow() {
        if (shards.map() == followed) {
            return;
        }
        Move interrupted = followed == null && !moves.isEmpty() ? moves.getLast() : null;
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
            boolean isResumed =
                    interrupted != null && interrupted.rule.destinations().equals(rule.destinations());
            current = new Move(rule, isResumed ? interrupted.startedMs : clock.time());
            moves.add(current);
            onMoveStarted.run();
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

    /** Whether the sources have yet to report that they have nothing left of a queue. */
    public boolean awaitsRelease(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        return hold != null && !hold.isReleased();
    }

    /** The {@link HoldResolution#generation} of a queue that {@link #awaitsRelease}. */
    public long generation(MessageQueue queue) {
        return holdOf(queue).generation(queue);
    }

    /**
     * Takes a source's response about a queue that {@link #awaitsRelease}. It applies from the next turn.
     *
     * @param owners the remaining groups that one consumer may receive nevertheless
     */
    public void onResponse(
            MessageQueue queue, HoldResolution response, RemainingKeys remaining, Map<Long, QueueConsumer> owners) {
        holdOf(queue).onResponse(response.from(), remaining, owners, response.generation(), clock.time());
    }

    /** See {@link QueueHold#takeWithdrawal}. The queue {@link #awaitsRelease}. */
    public boolean takeWithdrawal(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        hold.followResponses(queue, Integer.bitCount(current.rule.sources()), clock.time());
        return hold.takeWithdrawal();
    }

    /** Called when a consumer or a transaction returns its messages of a queue, even if it has none here. */
    void onRequeued(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        if (hold != null) {
            hold.onRequeued();
        }
    }

    /** Settles which keys a queue holds during its next turn, and returns whether it must deliver nothing. */
    boolean skipsTurn(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        if (hold != null) {
            hold.followResponses(queue, Integer.bitCount(current.rule.sources()), clock.time());
        }
        return hold != null && holdsAll(queue);
    }

    /** Called when a batch was added to a queue. */
    public void onStored(MessageQueue queue) {
        QueueHold hold = holdOf(queue);
        if (hold != null) {
            hold.onInserted();
        }
    }

    /**
     * Whether a queue must deliver nothing: all its keys are arriving, or the shard was too old to tell them apart when
     * that began.
     */
    private boolean holdsAll(MessageQueue queue) {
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

    /** Whether a message must not be delivered now. */
    public boolean holds(MessageQueue queue, QueueEntryChunk chunk, int index) {
        return holdOf(queue) != null && (holdsAll(queue) || !filterFor(queue).matches(chunk, index));
    }

    /** The time that a queue's consumers have lost by moves, and may not have made up for yet; usually 0. */
    public long lagMs(MessageQueue queue) {
        follow();
        long lagMs = 0;
        for (int i = 0; i < moves.size() && isConsumed(queue); i++) {
            lagMs = Math.max(lagMs, moves.get(i).lagMs(queue));
        }
        return lagMs;
    }

    /**
     * The lag that counts for one message. Senders may learn before this shard that a move is cancelled, so a message
     * of a paused key may have waited since the pause began.
     */
    private long lagMs(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        long lagMs = lagMs(queue);
        if (!isPaused(queue)) {
            return lagMs;
        }
        long pausedMs = Math.min(clock.time(), MessageNumbers.timeMs(chunk.number(index))) - current.startedMs;
        return pausedMs > lagMs && isConsumed(queue) && current.keys.targetOf(chunk, index) != MovingKeys.STAYS
                ? pausedMs
                : lagMs;
    }

    private boolean isPaused(MessageQueue queue) {
        return current != null && followed.moving().phase() == MovePhase.FENCED && current.holdOf(queue) != null;
    }

    /** An application that opens a consumer for each message has none for much of the time. */
    private boolean isConsumed(MessageQueue queue) {
        return queue.attachedCount() > 0 || reconnectedMs != 0 && clock.time() < reconnectedMs;
    }

    /** The filter for {@link #sparesFromExpiry}; null if that is false for all messages. */
    QueueEntryFilter spared() {
        follow();
        return moves.isEmpty() ? null : spared;
    }

    /** Whether a message that has expired may have done so only because of a move. */
    boolean sparesFromExpiry(QueueEntryChunk chunk, int index) {
        if (isKeyBeingRead(chunk, index)) {
            return true;
        }
        MessageQueue queue = MessageQueue.of(chunk);
        long lagMs = lagMs(chunk, index);
        return lagMs > 0 && !chunk.isExpired(index, clock.time() - lagMs)
                || isConsumed(queue)
                        && holds(queue, chunk, index)
                        && !chunk.isExpired(index, holdOf(queue).waitingSinceMs());
    }

    /** Such a message is spared for now. Its delivery would wait for the same read, and then ask again. */
    private boolean isKeyBeingRead(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        return (holdOf(queue) != null || isPaused(queue)) && isConsumed(queue) && !current.keys.fetch(chunk, index);
    }

    /** By how much a delivery's expiration must be postponed, since clients drop expired messages too; usually 0. */
    long extensionMs(QueueEntryChunk chunk, int index) {
        if (moves.isEmpty() || chunk.expirationMs(index) == 0) {
            return 0;
        }
        long lagMs = lagMs(chunk, index);
        // It may wait in a prefetch buffer behind all that was held.
        return chunk.isExpired(index, clock.time() + 2 * lagMs + QueueHold.MIN_CATCH_UP_MS) ? lagMs : 0;
    }

    /** Whether a queue with this oldest ready message may exceed its limit only because of a move. */
    boolean sparesFromEviction(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        return lagMs(queue) > 0
                || isLeaving(queue)
                || isConsumed(queue) && (isPaused(queue) || isKeyBeingRead(chunk, index) || holds(queue, chunk, index));
    }

    /**
     * Whether a queue with consumers gets no more messages here, and exceeds a limit only by those that the move
     * recalls from them.
     */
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
