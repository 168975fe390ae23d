package io.epona.broker.admin.handover;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.handover.OutgoingHandover.Batch;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BatchFragment;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.HandoverScope;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Both sides of copying duplicate windows. An id does not tell its key, so every target gets a source's whole window: while the move is
 * closed, and again once it is assigned, for the ids of transactions that have committed late.
 */
final class DuplicateIdHandover {
    /** They fill half of the longest batch. */
    private static final int MAX_IDS = 500_000;

    /** The journal bytes of an id, with its share of a record's header. */
    private static final long RECORDED_ID_LENGTH = 17;

    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final DestinationRegistry destinations;
    private final DuplicateIdStore ids;
    /** The copies that no target has stored yet. */
    private final Set<Copy> pending = new LinkedHashSet<>();
    /** The last refusal of each pending copy. */
    private final Map<Copy, Refusal> refusals = new HashMap<>();
    /** The version of the map for which {@link #pending} was listed. */
    private long mapVersion;

    /** @param destination the number of a queue or topic */
    record Copy(int destination, int target) {}

    DuplicateIdHandover(DestinationRegistry destinations, JournalEffectWriter effects) {
        this.shards = destinations.shards();
        this.effects = effects;
        this.destinations = destinations;
        this.ids = destinations.duplicateIds();
    }

    /**
     * The next copy, or else what is left.
     *
     * @param copy null if none can be made now
     * @param blocker describes a copy that has to wait; empty if there is none
     * @param omitted describes the copies for other targets than those asked for; empty if there is none
     */
    record Step(Copy copy, String blocker, String omitted) {}

    /**
     * @param targets the set of those that can get a batch
     * @param vetoes says why a destination's ids may not be taken now; null if they may
     */
    Step next(int targets, Function<QueueName, String> vetoes, long nowNs) {
        listCopies();
        String blocker = "";
        String omitted = "";
        for (Iterator<Copy> each = pending.iterator(); each.hasNext(); ) {
            Copy copy = each.next();
            QueueName name = nameOf(copy.destination());
            Refusal refusal = refusals.get(copy);
            if (name == null
                    || ids.idCount(copy.destination()) == 0
                    || !detectionOf(name).isOn()) {
                each.remove();
            } else if (!ShardSets.contains(targets, copy.target())) {
                omitted = omitted.isEmpty()
                        ? describe(name, copy, "a shard is not ready, or has a node that is too old")
                        : omitted;
            } else {
                String reason = refusal != null && refusal.isRecent(nowNs) ? refusal.reason() : vetoes.apply(name);
                if (reason == null) {
                    return new Step(copy, "", "");
                }
                blocker = blocker.isEmpty() ? describe(name, copy, reason) : blocker;
            }
        }
        return new Step(null, blocker, omitted);
    }

    private static String describe(QueueName name, Copy copy, String reason) {
        return "duplicate ids destination=" + name.uri() + " shard=" + copy.target() + " reason=\"" + reason + '"';
    }

    private DuplicateDetection detectionOf(QueueName name) {
        return destinations.policies().duplicateDetection(name.destination(), name.isTopic());
    }

    /** @param refusal null if the target has stored the batch */
    void onSettled(Batch batch, Refusal refusal) {
        Copy copy = new Copy(batch.destination(), batch.target());
        if (batch.mapVersion() == mapVersion && refusal == null) {
            pending.remove(copy);
        } else if (batch.mapVersion() == mapVersion) {
            refusals.put(copy, refusal);
        }
    }

    /** Each phase of a move needs all copies. */
    private void listCopies() {
        ShardMap map = shards.map();
        if (mapVersion != map.version()) {
            mapVersion = map.version();
            pending.clear();
            refusals.clear();
            Stream.concat(
                            destinations.queues().stream().map(MessageQueue::number),
                            destinations.topics().stream().map(Topic::number))
                    .filter(number -> ids.idCount(number) > 0 && isConcerned(map.moving(), nameOf(number)))
                    .sorted()
                    .forEach(number -> ShardSets.list(map.moving().targets())
                            .forEach(target -> pending.add(new Copy(number, target))));
        }
    }

    private static boolean isConcerned(ShardRule rule, QueueName name) {
        return rule.concerns(name.destination(), !name.isTopic());
    }

    /** Returns null if the destination has been deleted. */
    private QueueName nameOf(int destination) {
        MessageQueue queue = destinations.queueByNumber(destination);
        Topic topic = destinations.topicByNumber(destination);
        if (queue != null) {
            return queue.fullName();
        }
        return topic == null ? null : QueueName.ofTopic(topic.name());
    }

    /** Returns null if the destination has been deleted. */
    LockedBatch lock(int destination) {
        QueueName name = nameOf(destination);
        return name == null ? null : new Window(destination, name, ids);
    }

    private record Window(int destination, QueueName queue, DuplicateIdStore ids) implements LockedBatch {
        @Override
        public boolean isGone() {
            return ids.idCount(destination) == 0;
        }

        @Override
        public BacklogBatch read() {
            return new BacklogBatch(
                    HandoverScope.DUPLICATE_IDS, queue, List.of(), null, ids.latest(destination, MAX_IDS));
        }

        @Override
        public void settle(boolean isStored) {
            // The source keeps its window, for the keys that stay.
        }
    }

    /** Adds ids in one record group with the batch's outcome, or changes nothing and throws. */
    void store(BatchFragment fragment, BacklogBatch batch) throws RequestRejectedException {
        QueueName name = batch.queue();
        ShardRule rule = shards.arriving();
        MessageQueue queue = name.isTopic() ? null : destinations.findQueue(name.destination());
        Topic topic = name.isTopic() ? destinations.findTopic(name.destination()) : null;
        DuplicateDetection detection = detectionOf(name);
        if (rule == null || !isConcerned(rule, name)) {
            throw refusal("target does not expect these ids");
        } else if (queue == null && topic == null) {
            throw refusal(name.isTopic() ? BacklogReceipt.NO_SUCH_TOPIC : BacklogReceipt.NO_SUCH_QUEUE);
        } else if (!detection.isOn()) {
            throw refusal("duplicate detection is off on the target");
        }
        int destination = queue == null ? topic.number() : queue.number();
        DuplicateIdShare share = new DuplicateIdShare(
                detection.window(),
                Math.max(0, detection.window() - ids.idCount(destination)),
                Integer.bitCount(rule.sources()),
                ShardSets.contains(rule.initialShards(), shards.shard()));
        List<UUID> added = rule.phase() == MovePhase.CLOSED
                ? share.ofFirstCopy(batch.duplicateIds())
                : share.ofSecondCopy(batch.duplicateIds(), id -> ids.contains(destination, id));
        if (!effects.reserve().hasRoomForDuplicateIds(RECORDED_ID_LENGTH * added.size())) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, HandoverTarget.DISK_FULL);
        }
        try (RecordGroup group = effects.openGroup()) {
            added.forEach(id -> ids.add(destination, id, detection.window(), effects));
            ids.record(destination, effects);
            shards.incoming().decide(fragment, true, 0, effects);
            group.end();
        }
    }

    private static RequestRejectedException refusal(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
