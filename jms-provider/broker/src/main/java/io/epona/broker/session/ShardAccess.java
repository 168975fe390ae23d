package io.epona.broker.session;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.DuplicateFilter;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.quota.ClientQuotas;
import io.epona.broker.security.quota.SharedSendRate;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.DuplicateIdSlot;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.SharedUse;
import java.util.function.Consumer;

/**
 * Restricts one connection to the destinations and slots of this shard. A client that routes may consume anything, and
 * send to this shard's slots. Any other may use only destinations that lie entirely on this shard, so that it never
 * mistakes a partition for the whole destination.
 *
 * <p>During a move, such a client consumes from the shard that had the destination until the move ends, since that
 * waits for the backlog there. It sends to the new shard once the slots are assigned. Event loop only.
 */
public final class ShardAccess {
    private final ShardMembership shards;
    private final DestinationPolicyResolver policies;
    private final Consumer<SharedUse> toClient;
    private final Consumer<SharedUse> toSupervisors;
    private boolean isRouting;
    private boolean isReconciler;
    private long appliedVersion;

    ShardAccess(DestinationPolicyResolver policies, Consumer<SharedUse> toClient, Consumer<SharedUse> toSupervisors) {
        this.toClient = toClient;
        this.toSupervisors = toSupervisors;
        this.shards = policies.shards();
        this.policies = policies;
    }

    public void setRouting(boolean routes) {
        isRouting = routes;
    }

    public boolean isRouting() {
        return isRouting;
    }

    /** Notes that the client sends by this version of the map, and has attached its consumers to all its shards. */
    public void onMapApplied(long version) {
        if (shards.map() != null && !shards.isRestored()) {
            requireShard(shards, shards.map().id(), shards.shard(), version);
            appliedVersion = version;
        }
    }

    /** Whether the client has yet to apply the current map. */
    boolean isBehind() {
        return isRouting
                && shards.map() != null
                && appliedVersion < shards.map().version();
    }

    /**
     * Rejects a client whose map expects another shard, or another deployment, at this broker's address. A shard that
     * {@linkplain ShardMembership#isRestored was restored} counts as down for it too, so that its sends wait instead of
     * failing.
     */
    public static void requireShard(ShardMembership shards, long mapId, int shard, long version) {
        ShardMap map = shards.map();
        String problem = null;
        if (map == null) {
            shards.onExpectedAs(shard);
            problem = "broker is not a shard: its data directory is new, or it has not joined yet";
        } else if (map.id() != mapId) {
            problem = "broker is a shard of another deployment, or was restored from another backup than the others";
        } else if (shards.shard() != shard) {
            problem = "broker is another shard: found=" + shards.shard();
        } else if (shards.isRestored()) {
            problem = ShardMembership.RESTORED + ":";
        } else if (map.version() + 1 < version) {
            problem =
                    "shard has missed changes of the map, probably because it was restored without the others: version="
                            + map.version() + " current=" + version;
        }
        if (problem != null) {
            throw new ProtocolViolationException(ErrorCode.WRONG_SHARD, problem + " shard=" + shard);
        }
    }

    /**
     * Rejects a request while the broker {@linkplain ShardMembership#isMissing lacks the map}, and would pass for the
     * whole deployment.
     */
    void checkJoined() throws RequestRejectedException {
        if (shards.isMissing()) {
            throw new RequestRejectedException(ErrorCode.WRONG_SHARD, shards.missingReason());
        }
    }

    /** Like {@link #checkJoined}, for a send or a consumer, which also need the current map and definitions. */
    void checkServing() throws RequestRejectedException {
        checkJoined();
        if (shards.isRestored()) {
            throw new RequestRejectedException(ErrorCode.WRONG_SHARD, ShardMembership.RESTORED);
        }
    }

    /**
     * From now on, the client may change all definitions of this restored shard, and none once that has been
     * reconciled.
     */
    public void becomeReconciler() {
        isReconciler = true;
    }

    public boolean isReconciler() {
        return isReconciler;
    }

    /**
     * Rejects a change of a definition on a restored shard unless this client reconciles it. It also rejects a
     * reconciling client's change once another client has finished the reconciliation.
     */
    public void checkDefinitionChange() throws RequestRejectedException {
        if (shards.isRestored() != isReconciler) {
            throw new RequestRejectedException(
                    ErrorCode.WRONG_SHARD,
                    isReconciler ? "shard has been reconciled meanwhile" : ShardMembership.RESTORED);
        }
    }

    /**
     * Records a tombstone for a deleted or changed definition, if the client routes and therefore makes the change on
     * all shards.
     */
    public void onDefinitionChanged(DefinitionKey key, DefinitionChange change) {
        if (isRouting && !isReconciler && shards.map() != null) {
            shards.changes().add(key, change);
        }
    }

    /**
     * The rule of a message's destination; null if the broker is no shard. A malformed message is rejected elsewhere.
     */
    ShardRule ruleFor(SentMessage message) {
        return shards.map() == null || !message.isWellFormed()
                ? null
                : shards.map().ruleFor(message.destinationName(), message.isForQueue());
    }

    /**
     * Rejects a message, from the session with this producer id, that its {@linkplain #ruleFor rule} puts on another
     * shard.
     */
    void checkSend(SentMessage message, ShardRule rule, long producerId, DuplicateFilter duplicates)
            throws RequestRejectedException {
        if (!accepts(rule, message, producerId, duplicates)) {
            String name = message.destinationName();
            throw isRouting
                    ? new RequestRejectedException(
                            ErrorCode.WRONG_SHARD,
                            ReasonTexts.KEY_MOVED + " while the message was in transit, send it again: destination="
                                    + name + " shard=" + shards.shard())
                    : notWhole(name, rule.acceptingShards());
        }
    }

    private boolean accepts(ShardRule rule, SentMessage message, long producerId, DuplicateFilter duplicates) {
        long group = message.group();
        if (!isRouting || Integer.bitCount(rule.shards()) == 1) {
            return rule.acceptingShards() == ShardSets.of(shards.shard());
        } else if (group != MessageGroupKey.NONE) {
            return rule.owner(ShardRule.slotOfGroup(group)) == shards.shard();
        } else if (duplicates.takesIdSlot(message)) {
            boolean isOwner = rule.owner(DuplicateIdSlot.SLOT) == shards.shard();
            if (isOwner || !duplicates.isForeignId()) {
                return isOwner;
            }
        }
        return rule.isUnordered()
                ? rule.hasSlotsOn(shards.shard())
                : rule.owner(ShardRule.slotOfProducer(producerId)) == shards.shard();
    }

    /**
     * Rejects a destination for which this shard accepts no message. For a client that routes, that depends on the
     * message.
     */
    void checkSend(String name, boolean isQueue) throws RequestRejectedException {
        checkServing();
        if (!isRouting && shards.map() != null) {
            int owners = shards.map().ruleFor(name, isQueue).acceptingShards();
            if (owners != ShardSets.of(shards.shard())) {
                throw notWhole(name, owners);
            }
        }
    }

    /** Rejects the use of a destination that the client would not see whole. */
    public void checkRead(String name, boolean isQueue) throws RequestRejectedException {
        check(name, isQueue, false);
    }

    /**
     * Like {@link #checkRead}, for a consumer.
     *
     * @param keepsMessages whether the consumer reads a queue or an existing durable subscription, whose new messages a
     *     move's target keeps for it
     */
    void checkConsume(String name, boolean isQueue, boolean keepsMessages) throws RequestRejectedException {
        check(name, isQueue, keepsMessages);
    }

    /** Whether {@link #checkConsume} would accept a consumer that is open. */
    boolean mayConsume(MessageQueue queue) {
        boolean isQueue = !queue.fullName().isTopic();
        return servingShards(queue.fullName().destination(), isQueue, isQueue || queue.isDurable())
                == ShardSets.of(shards.shard());
    }

    private void check(String name, boolean isQueue, boolean isBacklog) throws RequestRejectedException {
        int serving = servingShards(name, isQueue, isBacklog);
        if (serving != ShardSets.of(shards.shard())) {
            throw notWhole(name, serving);
        }
    }

    /** The shards that the client would have to read from. */
    private int servingShards(String name, boolean isQueue, boolean isBacklog) {
        ShardMap map = shards.map();
        if (isRouting || isReconciler || map == null) {
            return ShardSets.of(shards.shard());
        } else if (isQueue && isOnEveryShard(name)) {
            return map.shards();
        }
        return isBacklog ? map.initialShardsOf(name, isQueue) : map.shardsOf(name, isQueue);
    }

    /** Whether this is a shard, and a queue's messages arise only on the shards that have its slots. */
    boolean isConfined(String queue) {
        return shards.map() != null && !isOnEveryShard(queue);
    }

    /**
     * Whether any shard may have messages of a queue. That holds for dead letters and transaction check requests, which
     * stay where they arise.
     */
    private boolean isOnEveryShard(String queue) {
        return policies.isForDeadLetters(queue) || queue.startsWith(TransactionStatusCheckProtocol.queueOf(""));
    }

    /** The rejection for a destination that is not whole on this shard. */
    private RequestRejectedException notWhole(String name, int owners) {
        String problem = Integer.bitCount(owners) == 1
                ? "destination is on another shard; connect there, or use a client that routes: "
                : "destination is on several shards, which needs a client that routes: ";
        return new RequestRejectedException(
                ErrorCode.NOT_SUPPORTED, problem + shards.map().describe(owners) + " destination=" + name);
    }

    /**
     * Whether a destination that is missing here may exist on another shard, so that a routing consumer, which attaches
     * to all shards, needs it here too. Normally the rule's home shard decides that. However, any shard may have
     * created a dead-letter queue, or the partitioned target of a route.
     */
    boolean isHomeElsewhere(String name, boolean isQueue) {
        if (!isRouting || shards.map() == null || TemporaryDestinations.isTemporary(name)) {
            return false;
        }
        ShardRule rule = shards.map().ruleFor(name, isQueue);
        return rule.home() != shards.shard()
                || isQueue && !shards.map().rules().isEmpty() && policies.isForDeadLetters(name)
                || rule.isPartitioned() && policies.routes().isTarget(name, isQueue);
    }

    /**
     * Tells the other shards of a destination that it exists, and who has created it. Their next sender would otherwise
     * need the permission and the quota to create it again. The supervisors relay that too, since the client may not
     * route, or end while a shard is down.
     */
    public void shareCreation(String name, boolean isQueue, String creator) {
        int owners = shards.map() == null ? 0 : shards.map().shardsOf(name, isQueue);
        for (int other : ShardSets.list(owners & ~ShardSets.of(shards.shard()))) {
            SharedUse use = SharedUse.ofCreation(other, name, isQueue, creator);
            relay(use);
            toSupervisors.accept(use);
        }
    }

    /** Counts accepted sends against their user's rate on the other shards of their destination too. */
    void shareSends(SendDestination destination, int length, ClientQuotas quotas) {
        SharedSendRate rate = shards.map() == null ? null : quotas.sharedSendRate();
        if (rate != null) {
            ShardRule rule = shards.map().ruleFor(destination.nameText(), destination.isQueue());
            int others = rule.isPartitioned() ? rule.finalShards() & ~ShardSets.of(shards.shard()) : 0;
            rate.onSent(length, others, isRouting ? toClient : null);
        }
    }

    /** Sends a message to another shard through this client, if that can relay it. */
    void relay(SharedUse use) {
        if (isRouting) {
            toClient.accept(use);
        }
    }
}
