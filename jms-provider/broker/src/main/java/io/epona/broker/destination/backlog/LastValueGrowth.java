package io.epona.broker.destination.backlog;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.List;

/**
 * Estimates the heap that the sends of one transaction add to indexes with last values. Dispatch waits for such an
 * index, so the index cannot wait for heap, and the commit must be charged before it is admitted. Event loop only.
 */
public final class LastValueGrowth {
    /** Limits the heap that the estimate itself takes. Beyond it, a key or topic is counted again at each repeat. */
    private static final int MAX_REMEMBERED = 32 * 1024;

    private final BacklogIndexRegistry registry;

    /** Hashes of the keys and topics that have been counted for each queue; null while there is none. */
    private LongHashSet counted;

    /** Hashes of each destination and key with all the queues that accepted it; null while there is none. */
    private LongHashSet sent;

    private String destination = "";
    private boolean isForTopic;
    private BacklogEvictionRules rules = BacklogEvictionRules.NONE;
    private MessagePropertyReader keyReader;
    private long bytes;

    public LastValueGrowth(BacklogIndexRegistry registry) {
        this.registry = registry;
    }

    /** Selects the destination of the next messages. Returns false if they need not be {@linkplain #add added}. */
    public boolean select(String name, boolean isTopic) {
        if (!registry.hasLastValues(isTopic)) {
            return false;
        } else if (!name.equals(destination) || isTopic != isForTopic) {
            destination = name;
            isForTopic = isTopic;
            rules = registry.rules(name, isTopic);
            keyReader = rules.isKeyed() ? new MessagePropertyReader(rules.lastValueKey()) : null;
        }
        // A topic with limits may share a wildcard subscription with one that has last values.
        return isTopic ? rules.isAny() : rules.isKeyed();
    }

    /** Counts a message to the selected destination, which these queues accept. */
    public void add(StoredMessage message, List<MessageQueue> queues) {
        String key = keyReader == null ? null : keyOf(message);
        boolean isRepeat = queues.size() > 1 && isRepeat(key, queues);
        for (int i = 0; i < queues.size(); i++) {
            BacklogIndex index = BacklogIndex.of(queues.get(i));
            if (index != null && index.isKeyed()) {
                bytes += BacklogIndex.ROW_BYTES;
                if (!isRepeat) {
                    add(index, key);
                }
            }
        }
    }

    /** Takes one hash for all queues, so that many subscriptions do not use up what can be remembered. */
    private boolean isRepeat(String key, List<MessageQueue> queues) {
        long hash = ((long) (31 * queues.hashCode() + destination.hashCode()) << Integer.SIZE)
                + (key == null ? 0 : 1 + Integer.toUnsignedLong(key.hashCode()));
        sent = sent == null ? new LongHashSet() : sent;
        return sent.size() < MAX_REMEMBERED ? !sent.add(hash) : sent.contains(hash);
    }

    private String keyOf(StoredMessage message) {
        EncodedMessage encoded = new EncodedMessage();
        encoded.wrap(message.buffer(), message.offset(), message.length());
        return keyReader.valueOf(encoded);
    }

    private void add(BacklogIndex index, String key) {
        DestinationBacklog backlog = index.backlog(destination);
        long backlogHash = (long) (31 * System.identityHashCode(index) + destination.hashCode()) << Integer.SIZE;
        if (backlog == null && isFirst(backlogHash)) {
            bytes += DestinationBacklog.EMPTY_BYTES;
        }
        boolean isNewKey = key != null && (backlog == null || !backlog.hasKey(key));
        if (isNewKey && isFirst(backlogHash + 1 + Integer.toUnsignedLong(key.hashCode()))) {
            bytes += ObjectSizeEstimates.LAST_VALUE_KEY;
        }
    }

    private boolean isFirst(long hash) {
        counted = counted == null ? new LongHashSet() : counted;
        return counted.size() < MAX_REMEMBERED ? counted.add(hash) : !counted.contains(hash);
    }

    /** The most heap that a topic's messages take in all as so many rows of so many indexes, by its present rules. */
    public long maxBytes(String topic, int indexCount, long rowCount) {
        BacklogEvictionRules present =
                registry.hasLastValues(true) ? registry.rules(topic, true) : BacklogEvictionRules.NONE;
        long messageBytes = BacklogIndex.ROW_BYTES + (present.isKeyed() ? ObjectSizeEstimates.LAST_VALUE_KEY : 0);
        return present.isAny() ? (long) DestinationBacklog.EMPTY_BYTES * indexCount + messageBytes * rowCount : 0;
    }

    /** The estimate for the messages that were added since it was cleared. */
    public long bytes() {
        return bytes;
    }

    public void clear() {
        counted = null;
        sent = null;
        destination = "";
        bytes = 0;
    }
}
