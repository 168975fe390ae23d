package io.epona.broker.transaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionScan;
import io.epona.protocol.shard.DuplicateIdSlot;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps duplicate detection exact while a transaction is open during a move. It commits on the source, although the
 * target already accepts its keys. So the source tells the target its ids beforehand, and a send or commit that repeats
 * one waits there until the source has told the outcome. No other sender waits. Event loop only.
 */
public final class UndecidedIds {
    /** Only so many of the latest ids count, of a large transaction and in one copy to a target. */
    public static final int MAX_IDS = 500_000;

    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final QueuedMessageReader reader;
    private final SentMessage parsed = new SentMessage();

    /** A source asks several times a second, and reading a large transaction is slow. */
    private final Map<LargeTransaction, Spilled> spilled = new WeakHashMap<>();

    /** @param destination the number of a queue or topic */
    public record Id(int destination, int slot, UUID hash) {}

    /** The ids that a scan has found so far. They depend on the map, and on the settings of the destinations. */
    private record Spilled(
            LargeTransactionScan scan,
            long mapVersion,
            Map<Integer, DuplicateDetection> settings,
            ArrayDeque<Id> ids) {}

    public UndecidedIds(DestinationRegistry destinations, SentMessageRouter router, QueuedMessageReader reader) {
        this.destinations = destinations;
        this.router = router;
        this.reader = reader;
    }

    /** The ids that these fetched transactions send to the destinations of the moving rule, which there must be. */
    public List<Id> sentBy(Stream<TransactionSendBuffer> local, Stream<XaBranchWork> branches) {
        List<Id> ids = new ArrayList<>();
        local.forEach(transaction -> {
            transaction.forEachInMemory(message -> add(message, ids));
            if (transaction.spilled() != null) {
                ids.addAll(spilled.get(transaction.spilled()).ids());
            }
        });
        branches.forEach(work -> {
            work.forEachSent((message, _) -> add(message, ids));
            work.spilledSends()
                    .forEach(
                            sends -> ids.addAll(spilled.get(sends.transaction()).ids()));
        });
        return ids;
    }

    /** Reads on in the journaled sends, and returns whether all their ids are known. If not, the caller may park. */
    public boolean fetch(TransactionSendBuffer transaction) {
        return transaction.spilled() == null || fetch(transaction.spilled());
    }

    /** The same for a branch. */
    public boolean fetch(XaBranchWork work) {
        return work.spilledSends().stream().allMatch(sends -> fetch(sends.transaction()));
    }

    private boolean fetch(LargeTransaction transaction) {
        long mapVersion = destinations.shards().map().version();
        List<LargeTransaction.DestinationSends> parts = transaction.parts().stream()
                .filter(sends -> mayHaveIds(transaction, sends))
                .toList();
        Map<Integer, DuplicateDetection> settings = new HashMap<>();
        parts.stream()
                .filter(sends -> sends.sendDestination() != null)
                .forEach(sends ->
                        settings.put(sends.ordinal(), sends.sendDestination().duplicateDetection()));
        Spilled known = spilled.get(transaction);
        if (known == null
                || known.mapVersion() != mapVersion
                || !known.settings().equals(settings)) {
            known = new Spilled(new LargeTransactionScan(), mapVersion, settings, new ArrayDeque<>());
            spilled.put(transaction, known);
        }
        ArrayDeque<Id> ids = known.ids();
        return known.scan().step(parts, reader, (chunk, index) -> {
            add(reader.pending(chunk, index), ids);
            if (ids.size() > MAX_IDS) {
                ids.removeFirst();
            }
        });
    }

    private boolean mayHaveIds(LargeTransaction transaction, LargeTransaction.DestinationSends sends) {
        SendDestination known = sends.sendDestination();
        return known == null
                || isMoving(known.nameText(), known.isQueue())
                        && transaction.mayHaveDuplicateIds(sends, known.duplicateDetection());
    }

    private boolean isMoving(String name, boolean isQueue) {
        ShardMap map = destinations.shards().map();
        return map.ruleFor(name, isQueue) == map.moving();
    }

    /** @param message null if it is corrupt */
    private void add(StoredMessage message, Collection<Id> ids) {
        if (message != null && router.parser().parse(message, parsed).isWellFormed()) {
            SendDestination destination = findMoving(parsed.destinationName(), parsed.isForQueue());
            UUID id = destination == null ? null : router.duplicates().checkedId(destination, parsed);
            if (id != null) {
                long group = parsed.group();
                int slot = group == MessageGroupKey.NONE ? DuplicateIdSlot.SLOT : ShardRule.slotOfGroup(group);
                ids.add(new Id(destination.number(), slot, id));
            }
        }
        parsed.clear();
    }

    /** Returns null unless the destination exists and is moving. */
    private SendDestination findMoving(String name, boolean isQueue) {
        if (!isMoving(name, isQueue) || !destinations.addresses().exists(name, isQueue)) {
            return null;
        }
        return isQueue
                ? destinations.sendDestinations().of(destinations.findQueue(name))
                : destinations.sendDestinations().of(destinations.findTopic(name));
    }

    /** Whether this shard has undecided ids, or may get some before senders reach it. */
    public boolean areExpected() {
        ShardRule rule = destinations.shards().arriving();
        return rule != null && rule.phase() == MovePhase.CLOSED || hasAny();
    }

    /** Whether a send to these destinations may have to wait. Only one that awaits its confirmation can. */
    public boolean mayDelay(List<SendDestination> targets) {
        for (int i = 0; i < targets.size() && areExpected(); i++) {
            if (isMoving(targets.get(i).nameText(), targets.get(i).isQueue())) {
                return true;
            }
        }
        return false;
    }

    private boolean hasAny() {
        return destinations.shards().arriving() != null
                && destinations.duplicateIds().hasUndecided();
    }

    /**
     * The gate that a message must wait for, or null.
     *
     * @param targets the destinations that store it
     */
    public DestinationSendGate gateFor(List<SendDestination> targets, SentMessage message) {
        if (!hasAny()) {
            return null;
        }
        SendDestination source = findMoving(message.destinationName(), message.isForQueue());
        List<Id> ids = new ArrayList<>();
        for (int i = 0; source != null && i < targets.size(); i++) {
            add(router.routes().copyFor(targets.get(i), source, message.stored()), ids);
        }
        return gateFor(ids);
    }

    /** The gate that the commit of a local transaction must wait for, or null. */
    public DestinationSendGate gateFor(TransactionSendBuffer transaction) {
        return hasAny()
                ? gateFor(() -> fetch(transaction), () -> sentBy(Stream.of(transaction), Stream.empty()))
                : null;
    }

    /** The gate that a branch must wait for, or null. */
    public DestinationSendGate gateFor(XaBranchWork work) {
        return hasAny() ? gateFor(() -> fetch(work), () -> sentBy(Stream.empty(), Stream.of(work))) : null;
    }

    private DestinationSendGate gateFor(BooleanSupplier fetch, Supplier<List<Id>> ids) {
        DestinationSendGate reading = LargeTransactionScan.gateFor(() -> !hasAny() || fetch.getAsBoolean(), reader);
        return reading != null ? reading : gateFor(ids.get());
    }

    private DestinationSendGate gateFor(List<Id> ids) {
        DuplicateIdStore store = destinations.duplicateIds();
        for (Id id : ids) {
            if (store.isUndecided(id.destination(), id.hash())) {
                return DestinationSendGate.closedWhile(
                        () -> store.isUndecided(id.destination(), id.hash()),
                        () -> "a transaction with the same duplicate id is open on the destination's former shard,"
                                + " see epona shards status:");
            }
        }
        return null;
    }
}
