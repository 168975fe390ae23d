package io.epona.broker.admin;

import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.policy.RouteTable;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueGapFiller;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ShardAccess;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.ShardTask;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/** Changes the shard map at an administrator's request. Event loop only. */
public final class ShardMapHandler {
    /**
     * Extra message numbers that a move's target reserves, for messages that reach the sources after the backlog was
     * counted. Reserving them puts arrival times 10 ms ahead of the clock.
     */
    private static final long SPARE_NUMBERS = 1_000_000;

    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final MessageHistoryMetadata history;
    private final DestinationRegistry destinations;
    private final ShardMembership shards;
    private final ShardConnections connections;
    private final boolean isDurable;
    private final EpochClock clock;
    private long changedMs;

    public ShardMapHandler(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            MessageHistoryMetadata history,
            ShardConnections connections,
            boolean isDurable,
            EpochClock clock) {
        this.clock = clock;
        this.changedMs = clock.time();
        this.effects = effects;
        this.numbers = numbers;
        this.history = history;
        this.destinations = destinations;
        this.shards = destinations.shards();
        this.connections = connections;
        this.isDurable = isDurable;
    }

    /** Sets the shard map. It accepts the next version, or a repetition of the current one. */
    public void set(AdminRequest request, int shard, String text) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.BROKER);
        ShardMap map = request.get(() -> validate(shard, text));
        if (!map.equals(shards.map())) {
            ShardTask task = shards.task().get();
            adopt(request, shard, map, task == null || task.isEndedBy(map) ? null : task);
        } else if (map.moving() == null && map.equals(shards.durableMap())) {
            // Every move begins with such a repetition, and then looks for open transactions.
            connections.flushClients();
        }
        request.doneWhenDurable();
    }

    /**
     * Replaces the task of shard 0, or accepts the last request again. It also raises the map's version, so a client
     * that still works on the former task loses its next compare-and-set.
     */
    public void setTask(AdminRequest request, long mapVersion, String text) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.BROKER);
        ShardTask task = request.get(() -> parse(() -> ShardTask.parse(text)));
        ShardMap map = shards.map();
        if (map == null || shards.shard() != 0 || shards.isRestored()) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "broker does not serve as shard 0");
        } else if (map.version() == mapVersion) {
            if (task != null && !fits(task, map)) {
                throw new RequestRejectedException(
                        ErrorCode.ILLEGAL_STATE, "task does not fit the map: task=\"" + task.describe() + '"');
            }
            if (task instanceof ShardTask.Cancel && map.moving().phase() != MovePhase.ASSIGNED) {
                // All clients would repeat a retreat that is rejected, while the senders stay paused.
                ShardRule pausing =
                        pausesSenders(map) ? map.moving() : map.moving().retreat();
                request.check(() -> checkPartitionable(map.with(pausing.retreat())));
            }
            adopt(request, 0, map.withVersion(mapVersion + 1), task);
        } else if (map.version() != mapVersion + 1
                || !Objects.equals(task, shards.task().get())) {
            throw wrongShard(ReasonTexts.MAP_CHANGED + ": version=" + map.version() + " expected=" + mapVersion);
        }
        request.doneWhenDurable();
    }

    private static boolean fits(ShardTask task, ShardMap map) {
        return task instanceof ShardTask.Cancel
                ? map.moving() != null && task.equals(ShardTask.Cancel.of(map.moving()))
                : !task.isEndedBy(map);
    }

    /**
     * Journals a new map together with the pending drain or cancellation.
     *
     * @param task null for none
     */
    private void adopt(AdminRequest request, int shard, ShardMap map, ShardTask task) {
        ShardMap previous = shards.map();
        if (previous != null && mayEndMoves(previous, map)) {
            recordHistoryGaps(previous, map, shard);
        }
        if (startsToHold(map, shard)) {
            reserveNumbers(map);
        }
        effects.require(Durability.FSYNC).run(() -> {
            try (RecordGroup group = effects.openGroup()) {
                shards.task().set(task, effects);
                destinations.setShardMap(shard, map);
                group.end();
            }
        });
        changedMs = clock.time();
        request.authorizer().audit("changed shard map", "shard", shard, "version", map.version());
        if (map.moving() != null && map.moving().phase() == MovePhase.CLOSED) {
            shareCreators(request.authorizer().shards(), map.moving());
        }
        request.whenDurable(() -> {
            shards.task().onDurable(task);
            shards.onDurable(map);
            connections.announce();
        });
    }

    /**
     * Begins or ends the reconciliation of a {@linkplain ShardMembership#isRestored restored} shard. The map may skip
     * versions. Only a client with the latest map can end the reconciliation.
     */
    public void reconcile(AdminRequest request, int shard, String text, boolean isEnd) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.BROKER);
        ShardMap map = request.get(() -> parse(() -> ShardMap.parse(text)));
        ShardMap current = shards.map();
        if (!shards.isRestored()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "broker is not a shard that was restored alone");
        } else if (current.id() != map.id()
                || shards.shard() != shard
                || !map.addresses().containsKey(shard)) {
            throw wrongShard("broker is another shard, or one of another deployment: shard=" + shard + " found="
                    + shards.shard());
        } else if (isEnd ? !map.equals(current) : map.version() < current.version()) {
            throw wrongShard(ReasonTexts.MAP_CHANGED + ": shard=" + shard + " version=" + current.version()
                    + " offered=" + map.version());
        }
        request.authorizer().shards().becomeReconciler();
        if (isEnd) {
            shards.setRestoredFrom(0);
            request.authorizer().audit("reconciled shard", "shard", shard, "version", map.version());
        }
        if (isEnd || !map.equals(current)) {
            // The task in the backup may have ended long ago.
            adopt(request, shard, map, null);
        }
        request.doneWhenDurable();
    }

    /**
     * Tells the other shards who created each destination that a rule partitions, so that it counts against the
     * creator's quota on all of them. They must already know the rule.
     */
    private void shareCreators(ShardAccess mover, ShardRule rule) {
        if (!rule.isPartitioned() || !ShardSets.contains(rule.sources(), shards.shard())) {
            return;
        }
        ObjIntConsumer<String> share = (name, number) -> {
            String creator = destinations.creators().of(number);
            if (!creator.equals(DestinationCreators.NONE) && rule.concerns(name, rule.isForQueues())) {
                mover.shareCreation(name, rule.isForQueues(), creator);
            }
        };
        if (rule.isForQueues()) {
            destinations.queues().forEach(queue -> share.accept(queue.name(), queue.number()));
        } else {
            destinations.topics().forEach(topic -> share.accept(topic.name(), topic.number()));
        }
    }

    /** For how long the map of the current move has not changed, at most since the broker started; 0 without a move. */
    public long movePhaseMs() {
        return shards.map() == null || shards.map().moving() == null ? 0 : Math.max(1, clock.time() - changedMs);
    }

    private static <T> T parse(Supplier<T> parser) throws RequestRejectedException {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, e.getMessage());
        }
    }

    private boolean startsToHold(ShardMap map, int shard) {
        ShardRule rule = map.moving();
        return rule != null
                && rule.holdsDeliveryOn(shard)
                && (shards.arriving() == null || !rule.isSameMove(shards.arriving()));
    }

    /**
     * Reserves message numbers for the backlog that the sources will hand over, so that it sorts before every message
     * that this shard accepts from now on. The reservation is journaled before the map.
     */
    private void reserveNumbers(ShardMap map) {
        numbers.refine();
        long after = numbers.take();
        long last = after + shards.incoming().expected() + SPARE_NUMBERS;
        numbers.resumeAfter(last);
        shards.incoming().reserve(map.version(), after, last, effects);
        destinations
                .queuesAndSubscriptions()
                .filter(queue -> map.moving()
                        .concerns(
                                queue.fullName().destination(),
                                !queue.fullName().isTopic()))
                .forEach(QueueGapFiller::beginGap);
    }

    /**
     * Records a gap in the history of each destination that another shard has left, since no reader finds the history
     * there. The gap reaches up to now, because transactions may commit there until the move ends. It is journaled
     * before the map, and so is durable with it.
     */
    private void recordHistoryGaps(ShardMap previous, ShardMap next, int shard) {
        HistoryGaps gaps = history.gaps();
        long now = numbers.take();
        for (MessageQueue queue : destinations.queues()) {
            if (isLeftBehind(previous, next, shard, queue.name(), true)) {
                gaps.onLeftBehind(true, queue.name(), now);
            }
        }
        for (Topic topic : destinations.topics()) {
            if (!topic.isPattern() && isLeftBehind(previous, next, shard, topic.name(), false)) {
                gaps.onLeftBehind(false, topic.name(), now);
            }
        }
    }

    /**
     * Whether a move may have been completed between two maps. That includes any skipped versions, as on a restored
     * shard.
     */
    private boolean mayEndMoves(ShardMap previous, ShardMap next) {
        return next.version() > previous.version() + 1
                || previous.moving() != null && next.moving() == null && !cancels(next);
    }

    /** Whether this shard has a destination in the next map, and another has left it. */
    private static boolean isLeftBehind(ShardMap previous, ShardMap next, int shard, String name, boolean isQueue) {
        int remaining = next.shardsOf(name, isQueue);
        return ShardSets.contains(remaining, shard) && (previous.shardsOf(name, isQueue) & ~remaining) != 0;
    }

    /** Why this broker cannot be a shard; empty if it can. */
    public String whyUnfit() {
        return isDurable ? "" : "a shard needs a data directory";
    }

    private ShardMap validate(int shard, String text) throws RequestRejectedException {
        ShardMap map = parse(() -> ShardMap.parse(text));
        ShardMap current = shards.map();
        if (!whyUnfit().isEmpty()) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, whyUnfit());
        } else if (current == null
                && shard != 0
                && (!map.addresses().containsKey(shard) || ShardSets.contains(map.shardsWithSlots(), shard))) {
            // Only the first add and a replacement give a map to shard 0 without checking that it has one.
            throw wrongShard(
                    "broker has lost the data of this shard, restore all shards or replace this one: shard=" + shard);
        } else if (current != null && (current.id() != map.id() || shards.shard() != shard)) {
            throw wrongShard("broker is another shard, or one of another deployment: shard=" + shard + " found="
                    + shards.shard());
        } else if (current != null && !current.equals(map) && map.version() != current.version() + 1) {
            throw wrongShard(ReasonTexts.MAP_CHANGED + ", or a shard was restored without the others: shard=" + shard
                    + " version=" + current.version() + " offered=" + map.version());
        } else if (shard == 0 && !map.equals(current) && (pausesSenders(map) || cancels(map))) {
            // Check only on shard 0 and when a move starts or is cancelled. A rejection at another step would leave
            // the move stuck.
            checkPartitionable(map);
        }
        return map;
    }

    /** Parses the map with which a move would start, and rejects it as {@link #set} would. It changes nothing. */
    public ShardMap checkPlanned(String text) throws RequestRejectedException {
        ShardMap map = parse(() -> ShardMap.parse(text));
        if (shards.shard() == 0 && pausesSenders(map)) {
            checkPartitionable(map);
        }
        return map;
    }

    private static boolean pausesSenders(ShardMap map) {
        return map != null && map.moving() != null && map.moving().phase() == MovePhase.FENCED;
    }

    private boolean cancels(ShardMap next) {
        return pausesSenders(shards.map()) && next.moving() == null;
    }

    private static RequestRejectedException wrongShard(String text) {
        return new RequestRejectedException(ErrorCode.WRONG_SHARD, text);
    }

    private void checkPartitionable(ShardMap map) throws RequestRejectedException {
        RouteTable.checkColocated(destinations.policies().routes().all().toList(), map);
        for (MessageQueue queue : destinations.queues()) {
            checkPartitionable(map, queue.name(), true, destinations.properties(queue.name(), false));
        }
        for (Topic topic : destinations.topics()) {
            checkPartitionable(map, topic.name(), false, destinations.properties(topic.name(), true));
        }
    }

    /** Rejects the properties that need all messages of a destination on one shard. */
    static void checkPartitionable(ShardMap map, String name, boolean isQueue, DestinationProperties properties)
            throws RequestRejectedException {
        boolean needsOneShard =
                properties.isExclusive() || !properties.lastValueKey().isEmpty();
        if (map != null && needsOneShard && map.ruleFor(name, isQueue).isPartitioned()) {
            throw new RequestRejectedException(
                    ErrorCode.NOT_SUPPORTED,
                    "a partitioned destination cannot have this property: destination=" + name + " property="
                            + (properties.isExclusive() ? "exclusive" : "lastValueKey"));
        }
    }
}
