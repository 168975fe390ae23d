package io.epona.broker.destination.backlog;

import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.protocol.message.EncodedMessage;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * The newest message of each key in one {@link DestinationBacklog}. Keys whose messages have left are dropped lazily.
 */
final class LastValueTable {
    /** No message has this number. */
    static final long NONE = 0;

    /** This many keys without a message are always tolerated. */
    private static final int SPARE_KEYS = 8;

    private static final int MAX_KEY_LENGTH = 64;

    private final MessagePropertyReader property;
    private Map<String, Newest> byKey = new HashMap<>();

    private record Newest(long arrival, long number) {}

    LastValueTable(String propertyName) {
        property = new MessagePropertyReader(propertyName);
    }

    /** Records a message. Returns the number of the replaced message, which may be this one, or {@link #NONE}. */
    long offer(EncodedMessage message, long arrival, long number) {
        String key = property.valueOf(message);
        if (key == null) {
            return NONE;
        }
        key = bounded(key);
        Newest former = byKey.get(key);
        if (former != null && OldestMessageHeap.isBefore(arrival, number, former.arrival(), former.number())) {
            return number;
        }
        byKey.put(key, new Newest(arrival, number));
        return former == null || former.number() == number ? NONE : former.number();
    }

    /** The number of the last message with the same key, which may have been removed since, or {@link #NONE}. */
    long newestOf(EncodedMessage message) {
        String key = property.valueOf(message);
        Newest newest = key == null ? null : byKey.get(bounded(key));
        return newest == null ? NONE : newest.number();
    }

    boolean hasKey(String key) {
        return byKey.containsKey(bounded(key));
    }

    /** Whether most keys belong to messages that have been removed. */
    boolean isStale(long messageCount) {
        return byKey.size() > 2 * messageCount + SPARE_KEYS;
    }

    /** Drops the keys whose messages have been removed, if they are the majority. */
    void shrink(QueueObserverView view, long messageCount) {
        if (isStale(messageCount)) {
            byKey.values().removeIf(newest -> !view.find(newest.number()));
            // A map never shrinks its table.
            byKey = new HashMap<>(byKey);
        }
    }

    /** Bounds the heap per key: a long key is replaced by its digest, which is longer than any key that is kept. */
    private static String bounded(String key) {
        if (key.length() <= MAX_KEY_LENGTH) {
            return key;
        }
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
            return "#" + HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("JVM lacks a required algorithm: algorithm=SHA-256", e);
        }
    }

    int keyCount() {
        return byKey.size();
    }
}
