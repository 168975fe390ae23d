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
import io.epona.broker.storage.handover.OutgoingHandover.Transfer;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.transaction.UndecidedIds;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Copies the windows of duplicate ids from a move's source to its targets, and implements both sides. An id does not
 * show its message's key, so every target gets a source's whole window: while the move is closed, and again once it is
 * assigned, for the ids of transactions that have committed late. Each copy also has the {@link UndecidedIds} of the
 * transactions that are still open, and another follows whenever those change.
 */
final class DuplicateIdHandover {
    /** The maximum number of ids in a transfer. They fill half of its maximum size. */
    private static final int MAX_IDS = 500_000;

    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final DestinationRegistry destinations;
    private final DuplicateIdStore ids;
    /** Null on a target, which only stores ids. */
    private final OpenWork openTransactions;

    /**
     * The duplicate ids of open transactions when they were last listed. They only become fewer, since the source
     * rejects sends of the moving keys.
     */
    private Map<Copy, Set<UUID>> undecided = Map.of();
    /** The copies that no target has stored yet. */
    private final Set<Copy> pending = new LinkedHashSet<>();
    /** The last refusal of each pending copy. */
    private final Map<Copy, Refusal> refusals = new HashMap<>();
    /** The version of the map for which {@link #pending} was listed. */
    private long mapVersion;

    /**
     * The task of copying one destination's duplicate ids to one target shard.
     *
     * @param destination the number of a queue or topic
     */
    record Copy(int destination, int target) {}

    DuplicateIdHandover(DestinationRegistry destinations, JournalEffectWriter effects, OpenWork openTransactions) {
        this.openTransactions = openTransactions;
        this.shards = destinations.shards();
        this.effects = effects;
        this.destinations = destinations;
        this.ids = destinations.duplicateIds();
    }

    /**
     * The next copy to make, or else a description of the copies that remain.
     *
     * @param copy null if none can be made now
     * @param blocker describes a copy that has to wait; empty if there is none
     * @param omitted describes the copies for other targets than those asked for; empty if there is none
     */
    record Step(Copy copy, String blocker, String omitted) {}

    /** Whether the ids of all open transactions are known, as {@link #next} requires. If not, the caller may park. */
    boolean fetch() {
        return shards.map().moving() == null || openTransactions.fetchUndecidedIds();
    }

    /**
     * Selects the next destination whose ids can be copied.
     *
     * @param targets the set of shards that can take a transfer
     * @param vetoes says why a destination's ids may not be taken now; null if they may
     */
    Step next(int targets, Function<QueueName, String> vetoes, long nowNs) {
        listCopies(targets);
        String blocker = "";
        String omitted = "";
        for (Iterator<Copy> each = pending.iterator(); each.hasNext(); ) {
            Copy copy = each.next();
            QueueName name = nameOf(copy.destination());
            Refusal refusal = refusals.get(copy);
            if (name == null || !detectionOf(name).isOn()) {
                each.remove();
            } else if (!ShardSets.contains(targets, copy.target())) {
                omitted = omitted.isEmpty() ? describe(name, copy, "a shard is not ready") : omitted;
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
        return ReasonTexts.withReason("duplicate ids destination=" + name.uri() + " shard=" + copy.target(), reason);
    }

    private DuplicateDetection detectionOf(QueueName name) {
        return destinations.policies().duplicateDetection(name.destination(), name.isTopic());
    }

    /** @param refusal null if the target has stored the transfer */
    void onSettled(Transfer transfer, Refusal refusal) {
        Copy copy = new Copy(transfer.destination(), transfer.target());
        if (transfer.mapVersion() == mapVersion && refusal == null) {
            pending.remove(copy);
        } else if (transfer.mapVersion() == mapVersion) {
            refusals.put(copy, refusal);
        }
    }

    /**
     * Updates the pending copies. All are pending again in each phase of a move. Changes in the ids of open
     * transactions are added once no other copy can be made.
     */
    private void listCopies(int targets) {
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
            listUndecided();
            pending.addAll(undecided.keySet());
        } else if (!undecided.isEmpty()
                && pending.stream()
                        .allMatch(copy -> refusals.containsKey(copy) || !ShardSets.contains(targets, copy.target()))) {
            listUndecided();
        }
    }

    /** Makes the copies pending whose undecided ids have changed. */
    private void listUndecided() {
        ShardRule rule = shards.map().moving();
        Map<Copy, Set<UUID>> before = undecided;
        undecided = findUndecided();
        before.forEach((copy, known) -> {
            QueueName name = nameOf(copy.destination());
            // They may be those of an earlier move.
            boolean isOfThisMove =
                    name != null && isConcerned(rule, name) && ShardSets.contains(rule.targets(), copy.target());
            if (isOfThisMove && !known.equals(undecided.get(copy))) {
                pending.add(copy);
            }
        });
    }

    private Map<Copy, Set<UUID>> findUndecided() {
        ShardRule rule = shards.map().moving();
        Map<Copy, Set<UUID>> found = new LinkedHashMap<>();
        for (UndecidedIds.Id id : rule == null ? List.<UndecidedIds.Id>of() : openTransactions.undecidedIds()) {
            int target = rule.targetOf(id.slot());
            if (ShardSets.contains(rule.targets(), target)) {
                found.computeIfAbsent(new Copy(id.destination(), target), _ -> new LinkedHashSet<>())
                        .add(id.hash());
            }
        }
        return found;
    }

    /**
     * The ids of open transactions that belong in a copy. They are looked up if nothing has been listed yet, as for a
     * transfer that was open at a restart.
     */
    private List<UUID> undecidedOf(Copy copy) {
        Set<UUID> all = (mapVersion == 0 ? findUndecided() : undecided).getOrDefault(copy, Set.of());
        return all.stream().skip(Math.max(0, all.size() - UndecidedIds.MAX_IDS)).toList();
    }

    private static boolean isConcerned(ShardRule rule, QueueName name) {
        return rule.concerns(name.destination(), !name.isTopic());
    }

    /** The name of the queue or topic with this number; null if it has been deleted. */
    private QueueName nameOf(int destination) {
        MessageQueue queue = destinations.queueByNumber(destination);
        Topic topic = destinations.topicByNumber(destination);
        if (queue != null) {
            return queue.fullName();
        }
        return topic == null ? null : QueueName.ofTopic(topic.name());
    }

    /** Returns a destination's ids as the content of a transfer; null if the destination has been deleted. */
    LockedTransfer lock(Copy copy) {
        QueueName name = nameOf(copy.destination());
        return name == null ? null : new Window(copy, name, this);
    }

    private record Window(Copy copy, QueueName queue, DuplicateIdHandover source) implements LockedTransfer {
        @Override
        public boolean isGone() {
            return source.nameOf(copy.destination()) == null;
        }

        @Override
        public boolean fetch() {
            return source.fetch();
        }

        @Override
        public BacklogTransfer read() {
            List<UUID> latest = source.ids.latest(copy.destination(), MAX_IDS);
            return new BacklogTransfer(
                    HandoverScope.DUPLICATE_IDS, queue, List.of(), null, latest, source.undecidedOf(copy));
        }

        @Override
        public void settle(boolean isStored) {
            // The source keeps its window, for the keys that stay.
        }
    }

    /** Adds ids in one record group with the transfer's outcome, or changes nothing and throws. */
    void store(TransferFragment fragment, BacklogTransfer transfer) throws RequestRejectedException {
        QueueName name = transfer.queue();
        ShardRule rule = shards.arriving();
        MessageQueue queue = name.isTopic() ? null : destinations.findQueue(name.destination());
        Topic topic = name.isTopic() ? destinations.findTopic(name.destination()) : null;
        DuplicateDetection detection = detectionOf(name);
        if (rule == null || !isConcerned(rule, name)) {
            throw refusal("target does not expect these ids");
        } else if (queue == null && topic == null) {
            throw refusal(name.isTopic() ? ReasonTexts.NO_SUCH_TOPIC : ReasonTexts.NO_SUCH_QUEUE);
        } else if (!detection.isOn()) {
            throw refusal("duplicate detection is off on the target");
        }
        int destination = queue == null ? topic.number() : queue.number();
        DuplicateIdShare share = new DuplicateIdShare(
                detection.window(),
                Math.max(0, detection.window() - ids.idCount(destination)),
                Integer.bitCount(rule.sources()),
                ShardSets.contains(rule.initialShards(), shards.shard()));
        List<UUID> shared = rule.phase() == MovePhase.CLOSED
                ? share.ofFirstCopy(transfer.duplicateIds())
                : share.ofSecondCopy(transfer.duplicateIds(), id -> ids.contains(destination, id));
        // A repeat may be waiting for one of the ids that have been committed, whatever the source's share is.
        Set<UUID> added = new LinkedHashSet<>(shared);
        transfer.duplicateIds().stream()
                .filter(id -> ids.isUndecided(destination, id))
                .forEach(added::add);
        int count = added.size() + transfer.undecidedIds().size();
        if (count > 0 && !effects.reserve().admit(DiskUse.DEFINITIONS, 1, 2L * Long.BYTES * count)) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, HandoverTarget.DISK_FULL);
        }
        try (RecordGroup group = effects.openGroup()) {
            added.forEach(id -> ids.add(destination, id, true, detection.window(), effects));
            ids.record(destination, effects);
            ids.setUndecided(destination, fragment.source(), transfer.undecidedIds(), effects);
            shards.incoming().decide(fragment, true, 0, effects);
            group.end();
        }
    }

    private static RequestRejectedException refusal(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
