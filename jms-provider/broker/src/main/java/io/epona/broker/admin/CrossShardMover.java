package io.epona.broker.admin;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Moves messages to a target on another shard. One step of the bulk operation locks them as a handover's transfer, and
 * leaves the cursor where it was. The client, or else the supervisor, carries the transfer to its target. The
 * repetition of that step then gets the outcome. Event loop only.
 */
public final class CrossShardMover {
    /** Limits the outcomes that are kept, because a command that has died never fetches its own. */
    private static final int MAX_OUTCOMES = 64;

    /** Each running command needs only its latest cursor. */
    private static final int MAX_POSITIONS = 1_000;

    private final ShardMembership shards;
    private final TransferSource source;
    private final Map<Step, Outcome> outcomes = new LinkedHashMap<>();
    private final Set<Position> positions = new LinkedHashSet<>();

    /** The part of the handover that sends the messages to the other shard. */
    public interface TransferSource {
        /**
         * Locks messages as the shard's open transfer. No other transfer may be open.
         *
         * @param onSettled gets the reason of the target's refusal, or null if it has stored them
         */
        void openForOtherQueue(
                MessageQueue queue,
                List<TakenMessage> messages,
                QueueName target,
                int shard,
                Consumer<String> onSettled);
    }

    private record Step(int queue, BulkRequest request) {}

    /** A cursor that a step has returned, with all that has decided which groups it passed over. */
    private record Position(int queue, int requestHash, BulkCursor cursor, long mapVersion, boolean canCarry) {}

    /** @param refusal null if the messages have moved */
    private record Outcome(BulkResult result, long mapVersion, String refusal) {
        /** The size of a smaller transfer that the target would have taken; 0 if there is none. */
        int room() {
            return refusal == null ? 0 : ReasonTexts.roomOf(refusal);
        }
    }

    public CrossShardMover(ShardMembership shards, TransferSource source) {
        this.shards = shards;
        this.source = source;
    }

    /**
     * The shard to which a message must go when it is moved to a queue. An ungrouped message stays on this shard if the
     * queue has slots here. If the queue itself is moving, its old shards are used until that move is assigned, because
     * it could still be cancelled.
     */
    public static int shardFor(ShardMembership shards, QueueName queue, long group) {
        ShardRule rule = shards.map().ruleFor(queue.destination(), !queue.isTopic());
        boolean isAssigned = rule.phase() == MovePhase.ASSIGNED;
        if (group != MessageGroupKey.NONE) {
            int slot = ShardRule.slotOfGroup(group);
            return isAssigned ? rule.targetOf(slot) : rule.sourceOf(slot);
        }
        int owners = isAssigned ? rule.finalShards() : rule.initialShards();
        return ShardSets.contains(owners, shards.shard()) ? shards.shard() : ShardSets.lowest(owners);
    }

    /** Whether the messages of a request go to another shard. */
    boolean isLeaving(BulkRequest request) {
        return namesShard(request) && request.targetShard() != shards.shard();
    }

    private boolean namesShard(BulkRequest request) {
        return request.targetShard() != BulkRequest.SAME_SHARD && shards.map() != null;
    }

    /**
     * Selects the message groups that belong on the request's target shard. If messages cannot be carried between
     * shards, and this shard has a part of the target queue, all groups stay here.
     */
    LongPredicate groupsOf(BulkRequest request, ConnectionAuthorizer user) {
        if (!namesShard(request)) {
            return _ -> true;
        } else if (whyImpossible(user) != null
                && shardFor(shards, request.target(), MessageGroupKey.NONE) == shards.shard()) {
            return _ -> !isLeaving(request);
        }
        return group -> shardFor(shards, request.target(), group) == request.targetShard();
    }

    /**
     * Where a step begins. A cursor has passed over the messages that belonged on other shards. If the map has changed
     * since, a group's later messages would overtake those, so the search starts again.
     */
    BulkCursor startOf(MessageQueue queue, BulkRequest request, ConnectionAuthorizer user) {
        BulkCursor cursor = request.cursor();
        boolean isValid = !namesShard(request) || positions.contains(positionOf(queue, request, user, cursor));
        return isValid ? cursor : cursor.rewound();
    }

    /** Remembers where a step has ended, for {@link #startOf}. */
    void onSearched(MessageQueue queue, BulkRequest request, ConnectionAuthorizer user, BulkCursor end) {
        if (namesShard(request)) {
            positions.add(positionOf(queue, request, user, end));
        }
        if (positions.size() > MAX_POSITIONS) {
            positions.remove(positions.iterator().next());
        }
    }

    private Position positionOf(MessageQueue queue, BulkRequest request, ConnectionAuthorizer user, BulkCursor cursor) {
        int hash = Objects.hash(request.selector(), request.target(), request.targetShard());
        return new Position(queue.number(), hash, cursor, shards.map().version(), whyImpossible(user) == null);
    }

    /** A transfer passes through its carrier, which could alter it. */
    static boolean mayCarry(ConnectionAuthorizer user) {
        return user.has(Permission.ADMINISTER, PermissionScope.BROKER);
    }

    private String whyImpossible(ConnectionAuthorizer user) {
        return mayCarry(user) || shards.supervised().state().isConnected()
                ? null
                : "without a working supervisor or the permission to administer the broker";
    }

    /** How many messages the step's next transfer may have. Called before {@link #resultOf}. */
    int roomFor(MessageQueue queue, BulkRequest request) {
        Outcome outcome = outcomes.get(new Step(queue.number(), request));
        return outcome == null || outcome.room() == 0 ? Integer.MAX_VALUE : outcome.room();
    }

    /**
     * Returns the result of a step whose transfer is settled, or that must be repeated. Returns null if the step may
     * open a transfer.
     */
    BulkResult resultOf(MessageQueue queue, BulkRequest request, ConnectionAuthorizer user)
            throws RequestRejectedException {
        Outcome outcome = outcomes.remove(new Step(queue.number(), request));
        if (outcome != null && outcome.refusal() == null) {
            return outcome.result();
        } else if (outcome != null
                && outcome.room() == 0
                && outcome.mapVersion() == shards.map().version()) {
            throw outcome.refusal().startsWith(ReasonTexts.WOULD_EVICT)
                    ? new RequestRejectedException(
                            ErrorCode.RESOURCES_EXHAUSTED, outcome.refusal() + " shard=" + request.targetShard())
                    : new RequestRejectedException(
                            ErrorCode.ILLEGAL_STATE,
                            "another shard has refused messages, which stay in their queue: shard="
                                    + request.targetShard() + " reason=\"" + outcome.refusal() + '"');
        } else if (shards.outgoing().open() != null && !mayCarry(user)) {
            throw new RequestRejectedException(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "messages are still on their way to another shard, repeat the command: shard="
                            + shards.outgoing().open().target());
        }
        return shards.outgoing().open() == null ? null : repeat(request);
    }

    /**
     * Opens the transfer of a step, and returns the response that makes the client repeat the step.
     *
     * @param result the step's result, which applies once the target has stored the transfer
     */
    BulkResult begin(
            MessageQueue queue,
            BulkRequest request,
            ConnectionAuthorizer user,
            List<TakenMessage> messages,
            BulkResult result)
            throws RequestRejectedException {
        String problem = whyImpossible(user);
        if (problem != null) {
            throw new RequestRejectedException(
                    ErrorCode.NOT_SUPPORTED,
                    "messages cannot move to another shard " + problem + ": queue=" + queue.name() + " shard="
                            + shards.shard() + " target=" + request.target().text());
        }
        long mapVersion = shards.map().version();
        source.openForOtherQueue(queue, messages, request.target(), request.targetShard(), refusal -> {
            outcomes.put(new Step(queue.number(), request), new Outcome(result, mapVersion, refusal));
            if (outcomes.size() > MAX_OUTCOMES) {
                outcomes.remove(outcomes.keySet().iterator().next());
            }
        });
        if (!mayCarry(user)) {
            shards.supervised().wake();
        }
        return repeat(request);
    }

    private static BulkResult repeat(BulkRequest request) {
        return new BulkResult(0, 0, request.cursor(), false);
    }
}
