package io.epona.broker.admin.handover;

import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.destination.delivery.RemainingKeys;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.session.ShardConnections.Receiver;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.handover.IncomingHandover;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Owns the deadline of a move's holds. Once a target has held a message of a consumed queue for {@value #DEADLINE_MS}
 * ms, it asks the sources to {@linkplain HoldConcession give way}, and keeps asking until the queue is released. The
 * consumers' own connections relay that, so it needs neither the move's command nor a supervisor. Its timer runs only
 * during a move and the consumers' catch-up, and also journals that those are under way. Event loop only.
 */
public final class HoldDeadline {
    /** Longer than the recall of an incomplete batch takes, which lets the move end. */
    static final long DEADLINE_MS = 15_000;

    private static final long CHECK_MS = 500;

    /** The longest turn of a relay, which leaves time for a slow scan and for the delivery of its consumers' groups. */
    private static final long TURN_MS = 1_500;

    private final ShardMembership shards;
    private final OpenWork work;
    private final ShardConnections connections;
    private final HoldSurvey survey;
    private final HoldConcession concession;
    private final DeliveryScheduler deliveries;
    private final MovingKeyHolds holds;
    private final JournalEffectWriter effects;
    private final BrokerEventLoop loop;
    private final QueueScanBudget budget = new QueueScanBudget();

    /** The queues that await their release, at the last check. */
    private Map<MessageQueue, Wait> waits = new HashMap<>();

    /** The move of those queues; null for none. */
    private ShardRule checked;

    /** The moving queues by their {@linkplain OpenWork#idOf ids}; null unless a recent message has needed them. */
    private Map<Long, List<MessageQueue>> queuesById;

    /** Null unless a check is scheduled. */
    private BrokerEventLoop.Timer timer;

    private static final class Wait {
        private long waitedMs;
        private long attachedCount;
        private int turn;
        private long turnEndMs;
        private List<Receiver> receivers = List.of();

        /** Each consumer's last delivery before keys were last held again. */
        private Map<QueueConsumer, Long> withdrawnAfter = Map.of();
        /** Whether consumers may resume with messages that they were allowed to continue before a restart. */
        private boolean isRecovered;
    }

    public HoldDeadline(
            ShardMembership shards,
            OpenWork work,
            ShardConnections connections,
            HoldSurvey survey,
            HoldConcession concession,
            DeliveryScheduler deliveries,
            MovingKeyHolds holds,
            JournalEffectWriter effects,
            BrokerEventLoop loop) {
        this.shards = shards;
        this.work = work;
        this.connections = connections;
        this.survey = survey;
        this.concession = concession;
        this.deliveries = deliveries;
        this.holds = holds;
        this.effects = effects;
        this.loop = loop;
    }

    /** Called when the broker starts serving. */
    public void begin() {
        holds.arriving().onMoveStarted(() -> checkAfter(0));
        check();
        for (Wait wait : waits.values()) {
            // A restart must not prolong a hold. Asking early is safe, since sources time their rollbacks themselves.
            wait.waitedMs = DEADLINE_MS + CHECK_MS;
            wait.isRecovered = true;
        }
    }

    private void checkAfter(long delayMs) {
        if (timer != null) {
            timer.cancel();
        }
        timer = loop.schedule(delayMs, () -> {
            timer = null;
            check();
            loop.requestCycle();
        });
    }

    private void check() {
        List<IncomingHandover.SparedMove> spared = holds.arriving().sparedMoves();
        effects.require(Durability.FSYNC).run(() -> shards.incoming().setSparedMoves(spared, effects));
        concession.follow(assigned());
        ShardRule rule = shards.arriving() == null ? null : assigned();
        Map<MessageQueue, Wait> earlier =
                rule != null && checked != null && rule.isSameMove(checked) ? waits : Map.of();
        checked = rule;
        waits = new HashMap<>();
        if (rule != null) {
            Map<MessageQueue, List<Receiver>> queues = work.queuesOf(rule);
            queues.keySet().removeIf(queue -> !holds.arriving().awaitsRelease(queue));
            queues.forEach((queue, receivers) -> {
                waits.put(queue, earlier.getOrDefault(queue, new Wait()));
                budget.refill(queues.size());
                check(queue, receivers, waits.get(queue));
            });
        }
        if (!spared.isEmpty()) {
            checkAfter(CHECK_MS);
        }
    }

    /** Null unless a move is assigned. */
    private ShardRule assigned() {
        ShardRule rule = shards.map() == null ? null : shards.map().moving();
        return rule != null && rule.phase() == MovePhase.ASSIGNED && !shards.isRestored() ? rule : null;
    }

    private void check(MessageQueue queue, List<Receiver> receivers, Wait wait) {
        // An application that opens a consumer for each message has none for much of the time.
        if (queue.consumerCount() == 0 && queue.attachedCount() == wait.attachedCount) {
            return;
        }
        wait.attachedCount = queue.attachedCount();
        wait.receivers = receivers;
        recallWithdrawn(queue, wait);
        Set<Long> held = heldKeys(queue);
        boolean mayHoldAny = !held.isEmpty() || budget.isSpent();
        wait.waitedMs = mayHoldAny || wait.waitedMs > DEADLINE_MS ? wait.waitedMs + CHECK_MS : 0;
        List<BrokerConnection> relays =
                wait.waitedMs > DEADLINE_MS ? connections.relaysFor(queue, receivers) : List.of();
        if (relays.isEmpty()) {
            return;
        }
        // They take turns, since one may be unable to reach a source, and each learns only of its own groups.
        if (wait.waitedMs >= wait.turnEndMs) {
            wait.turn++;
            wait.turnEndMs = wait.waitedMs + TURN_MS;
        }
        BrokerConnection relay = relays.get(Math.floorMod(wait.turn, relays.size()));
        byte[] keys = new RemainingKeys(held, false, 0).encode(OpenWork.idOf(queue, receivers));
        long version = shards.map().version();
        long generation = holds.arriving().generation(queue);
        long sessions = OpenWork.sessionsOf(receivers);
        for (int source : ShardSets.list(checked.sources())) {
            connections.relay(relay, new HoldResolution(source, shards.shard(), version, generation, sessions, keys));
        }
    }

    /**
     * Recalls what consumers have prefetched of keys that are held again. One may have lost its link to a source, which
     * then redelivers the earlier messages to another. The recall is repeated, since a resume can lose it.
     */
    private void recallWithdrawn(MessageQueue queue, Wait wait) {
        boolean isWithdrawn = holds.arriving().takeWithdrawal(queue);
        Map<QueueConsumer, Long> earlier = wait.withdrawnAfter;
        wait.withdrawnAfter = new HashMap<>();
        for (Receiver receiver : wait.receivers) {
            QueueConsumer consumer = receiver.consumer();
            boolean recallsAll = isWithdrawn || wait.isRecovered && !earlier.containsKey(consumer);
            long lastId = recallsAll ? consumer.lastDeliveryId() : earlier.getOrDefault(consumer, 0L);
            wait.withdrawnAfter.put(consumer, lastId);
            holds.recallHeld(consumer, Math.min(consumer.lastDeliveryId(), lastId));
        }
    }

    /** The keys of the ready messages that are held. If there are too many to examine, they may have any key. */
    private Set<Long> heldKeys(MessageQueue queue) {
        MovingKeys moving = survey.movingKeys();
        Set<Long> keys = new HashSet<>();
        QueueIterator iterator = new QueueIterator(queue, Long.MAX_VALUE, MessageQueue.PRIORITIES - 1, 0);
        while (iterator.next(budget)) {
            QueueEntryChunk chunk = iterator.chunk();
            int index = iterator.index();
            if (!chunk.isInFlight(index) && chunk.dueMs(index) <= deliveries.nowMs()) {
                if (!moving.fetch(chunk, index)) {
                    // The next check gets further.
                    iterator.awaitRead(budget);
                    break;
                }
                budget.chargeMessage(chunk.length(index), 0);
                if (holds.arriving().holds(queue, chunk, index)) {
                    keys.add(moving.keyOf(chunk, index));
                }
            }
        }
        return iterator.isAtEnd() || keys.isEmpty() ? keys : RemainingKeys.ALL;
    }

    /** Handles a target's query or a source's response, unless it is for another map or its client is not trusted. */
    public void onMessage(BrokerConnection client, HoldResolution message) {
        ShardRule rule = assigned();
        if (rule == null
                || message.to() != shards.shard()
                || message.mapVersion() != shards.map().version()) {
            return;
        }
        Map<Long, RemainingKeys> lists = decode(message);
        lists.forEach((id, remaining) -> {
            List<MessageQueue> queues = queuesWith(id, rule);
            if (queues.isEmpty() || !ShardConnections.mayRelay(client, queues.getFirst())) {
                return;
            } else if (isBetween(message, rule.targets(), rule.sources())) {
                concession.onQuery(client, message, id, queues, remaining.keys());
            } else if (isBetween(message, rule.sources(), rule.targets())) {
                queues.forEach(queue -> onResponse(queue, message, remaining, owners(queue, client, lists)));
            }
        });
    }

    private static Map<Long, RemainingKeys> decode(HoldResolution message) {
        try {
            return RemainingKeys.decode(message.keys());
        } catch (RequestRejectedException e) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, e.getMessage());
        }
    }

    private static boolean isBetween(HoldResolution message, int senders, int receivers) {
        return ShardSets.list(senders).contains(message.from()) && ShardSets.contains(receivers, message.to());
    }

    /** Finds the consumers of the groups that a response lists under the producer ids of its client's sessions. */
    private Map<Long, QueueConsumer> owners(
            MessageQueue queue, BrokerConnection client, Map<Long, RemainingKeys> lists) {
        Map<Long, QueueConsumer> owners = new HashMap<>();
        OpenWork.bySession(waits.getOrDefault(queue, new Wait()).receivers, client)
                .forEach((session, receiver) -> {
                    if (lists.containsKey(session)) {
                        lists.get(session).keys().forEach(group -> owners.put(group, receiver.consumer()));
                    }
                });
        return owners;
    }

    private void onResponse(
            MessageQueue queue, HoldResolution response, RemainingKeys remaining, Map<Long, QueueConsumer> owners) {
        Wait wait = waits.get(queue);
        if (wait != null && wait.waitedMs > DEADLINE_MS && holds.arriving().awaitsRelease(queue)) {
            holds.arriving().onResponse(queue, response, remaining, owners);
            deliveries.schedule(queue);
            wait.turnEndMs = owners.isEmpty() ? 0 : wait.turnEndMs;
        }
    }

    /** Each overdue queue has its own messages, so those of one check share a search. */
    private List<MessageQueue> queuesWith(long id, ShardRule rule) {
        if (queuesById == null) {
            Map<MessageQueue, List<Receiver>> queues = work.queuesOf(rule);
            queuesById = queues.keySet().stream()
                    .collect(Collectors.groupingBy(queue -> OpenWork.idOf(queue, queues.get(queue))));
            loop.schedule(CHECK_MS / 2, () -> queuesById = null);
        }
        return queuesById.getOrDefault(id, List.of()).stream()
                .filter(queue -> !queue.isDiscarded())
                .toList();
    }
}
