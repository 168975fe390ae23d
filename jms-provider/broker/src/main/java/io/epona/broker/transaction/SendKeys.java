package io.epona.broker.transaction;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.message.MessageGroupKey;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The keys that a transaction sends to each destination. A message's key is its group or, if it has none, its session.
 */
public final class SendKeys {
    /** Stands for every key of a destination. */
    private static final long ALL = MovingKeys.ANY_KEY;

    private final Map<String, LongHashSet> byQueue = new HashMap<>();
    private final Map<String, LongHashSet> byTopic = new HashMap<>();

    /** The journal does not record which of them has sent a message, so one without a group counts for each. */
    private final long[] producerIds;

    /** @param producerIds those of the transaction's sessions */
    SendKeys(long[] producerIds) {
        this.producerIds = producerIds;
    }

    private static long keyOf(long group, long producerId) {
        return group == MessageGroupKey.NONE ? producerId : MessageGroupKey.of(group, false);
    }

    /** @param group see {@link MessageGroupKey} */
    void add(String destination, boolean isQueue, long group) {
        LongHashSet keys = keysOf(destination, isQueue);
        for (long producerId : producerIds) {
            keys.add(keyOf(group, producerId));
        }
    }

    void addAll(String destination, boolean isQueue) {
        keysOf(destination, isQueue).add(ALL);
    }

    private LongHashSet keysOf(String destination, boolean isQueue) {
        return (isQueue ? byQueue : byTopic).computeIfAbsent(destination, _ -> new LongHashSet());
    }

    /** Whether they include the key of a session's message. */
    public boolean contains(SendDestination destination, long group, long producerId) {
        LongHashSet keys = (destination.isQueue() ? byQueue : byTopic).get(destination.nameText());
        return keys != null && (keys.contains(keyOf(group, producerId)) || keys.contains(ALL));
    }

    /** Visits the keys of each queue, or of each topic. Those of a branch whose sessions are not known are all keys. */
    public void forEach(boolean ofQueues, BiConsumer<String, Set<Long>> visitor) {
        (ofQueues ? byQueue : byTopic)
                .forEach((name, keys) -> visitor.accept(name, keys.isEmpty() ? Set.of(ALL) : keys));
    }

    /** Whether both send one key to the same destination. */
    public boolean overlaps(SendKeys other) {
        return overlap(byQueue, other.byQueue) || overlap(byTopic, other.byTopic);
    }

    private static boolean overlap(Map<String, LongHashSet> first, Map<String, LongHashSet> second) {
        for (Map.Entry<String, LongHashSet> entry : first.entrySet()) {
            LongHashSet others = second.get(entry.getKey());
            if (others != null && overlap(entry.getValue(), others)) {
                return true;
            }
        }
        return false;
    }

    private static boolean overlap(LongHashSet first, LongHashSet second) {
        for (LongHashSet.LongIterator keys = first.iterator(); keys.hasNext(); ) {
            if (second.contains(keys.nextValue())) {
                return true;
            }
        }
        return first.contains(ALL) || second.contains(ALL);
    }
}
