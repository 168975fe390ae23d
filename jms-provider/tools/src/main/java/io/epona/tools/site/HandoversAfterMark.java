package io.epona.tools.site;

import io.epona.broker.effects.HandoverReceivedDecoder;
import io.epona.broker.effects.HandoverTakenDecoder;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.handover.IncomingHandover;
import io.epona.broker.storage.handover.OutgoingHandover;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import io.epona.protocol.wire.TransferOutcome;
import io.epona.tools.inspect.PagedMessageIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The transfers that one shard has sent to and received from other shards since the promotion's mark. Each sent message
 * takes 8 bytes of heap. Not thread-safe.
 */
final class HandoversAfterMark {
    private final BrokerState atMark;
    private final QueueMemory memory;
    private final Map<Long, Taken> takenByNumber = new HashMap<>();
    private final List<Taken> takenInOrder = new ArrayList<>();

    /**
     * The last transfer of each message, by queue. In place of a journal position, the index stores 8 times the
     * transfer's place in {@link #takenInOrder}, counted from 1.
     */
    private final Map<Integer, PagedMessageIndex> lastTaken = new HashMap<>();

    private final Set<TransferId> seen = new HashSet<>();
    private final Map<TransferId, Stored> storedById = new HashMap<>();
    private final TreeMap<Long, Stored> storedByFirst = new TreeMap<>();
    private final Set<Long> removedTransfers = new HashSet<>();
    private boolean hasSchedules;

    /**
     * Whether the last transfer is for another queue. It then counts as a removal and a send, like a move within one
     * shard.
     */
    private boolean isForOtherQueue;

    record TransferId(int source, long mapVersion, long number) {}

    /** @param numbers those of its messages, in the transfer's order */
    record Taken(long number, long mapVersion, int target, int queue, long[] numbers, boolean isOpenAtMark) {
        int indexOf(long message) {
            int index = 0;
            while (numbers[index] != message) {
                index++;
            }
            return index;
        }
    }

    /** A transfer that this shard has stored. Its messages have consecutive numbers. */
    record Stored(TransferId id, int queue, long first, int count) {}

    HandoversAfterMark(BrokerState atMark) {
        this.atMark = atMark;
        memory = atMark.destinations().queueMemory();
        add(atMark.shards().outgoing().open(), true);
    }

    void onTaken(HandoverTakenDecoder effect) {
        OutgoingHandover decoded = new OutgoingHandover();
        decoded.restore(effect, 0);
        add(decoded.open(), false);
    }

    private void add(OutgoingHandover.Transfer transfer, boolean isOpenAtMark) {
        isForOtherQueue = transfer == null ? isForOtherQueue : transfer.scope() == HandoverScope.OTHER_QUEUE;
        if (transfer != null && transfer.scope() == HandoverScope.SCHEDULES) {
            hasSchedules = true;
        } else if (transfer != null && !isForOtherQueue && !takenByNumber.containsKey(transfer.number())) {
            long[] numbers = transfer.messages().stream()
                    .mapToLong(OutgoingHandover.TakenMessage::number)
                    .toArray();
            Taken taken = new Taken(
                    transfer.number(),
                    transfer.mapVersion(),
                    transfer.target(),
                    transfer.destination(),
                    numbers,
                    isOpenAtMark);
            takenByNumber.put(transfer.number(), taken);
            takenInOrder.add(taken);
            for (long number : numbers) {
                lastTaken
                        .computeIfAbsent(taken.queue(), _ -> new PagedMessageIndex(memory))
                        .put(number, (long) Long.BYTES * takenInOrder.size(), 0, 0);
            }
        }
    }

    /** Called when the messages of the last transfer are removed, because the target has confirmed it. */
    void onRemoved() {
        if (!takenInOrder.isEmpty() && !isForOtherQueue) {
            removedTransfers.add(takenInOrder.getLast().number());
        }
    }

    boolean isRemoved(Taken transfer) {
        return removedTransfers.contains(transfer.number());
    }

    /**
     * Notes a transfer that this shard has stored. The record lists the last transfer of every source, so the messages
     * of its record group belong to the one that has not been seen before.
     */
    void onReceived(HandoverReceivedDecoder effect, int queue, long first, int count) {
        for (HandoverReceivedDecoder.SourcesDecoder source : effect.sources()) {
            TransferId id = new TransferId(source.shard(), source.mapVersion(), source.batch());
            if (source.stored() != 0 && seen.add(id) && count > 0 && !wasStoredAtMark(id)) {
                Stored stored = new Stored(id, queue, first, count);
                storedById.put(id, stored);
                storedByFirst.put(first, stored);
            }
        }
    }

    /**
     * Whether this shard had stored a transfer by the mark. That is known only for the last transfer of each source.
     */
    boolean wasStoredAtMark(TransferId id) {
        IncomingHandover incoming = atMark.shards().incoming();
        return incoming.outcomeOf(
                        new TransferFragment(id.number(), id.mapVersion(), id.source(), 0, 0, 0, 0, new byte[0]))
                == TransferOutcome.STORED;
    }

    Optional<Taken> taken(TransferId id) {
        return Optional.ofNullable(takenByNumber.get(id.number()));
    }

    /** The last transfer that included a message. The target has refused any earlier ones. */
    Optional<Taken> takenWith(int queue, long number) {
        return Optional.ofNullable(lastTaken.get(queue))
                .map(index -> index.position(number))
                .filter(position -> position != PagedMessageIndex.NOWHERE)
                .map(position -> takenInOrder.get((int) (position / Long.BYTES) - 1));
    }

    Optional<Stored> stored(TransferId id) {
        return Optional.ofNullable(storedById.get(id));
    }

    Optional<Stored> storedWith(long number) {
        return Optional.ofNullable(storedByFirst.floorEntry(number))
                .map(Map.Entry::getValue)
                .filter(stored -> number < stored.first() + stored.count());
    }

    boolean hasSchedules() {
        return hasSchedules;
    }
}
