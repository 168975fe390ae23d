package io.epona.jms.message;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The trails of the duplicate ids that the application has read from consumed messages, for as long as it keeps those
 * very objects. A producer's repeat has an equal id, but never the same object. Thread-safe.
 */
final class ReadDuplicateIds {
    private static final Map<Key, String> TRAILS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<String> COLLECTED = new ReferenceQueue<>();

    private static final class Key extends WeakReference<String> {
        private final int hash;

        Key(String id, ReferenceQueue<String> queue) {
            super(id, queue);
            hash = System.identityHashCode(id);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(Object other) {
            String id = get();
            return this == other || id != null && other instanceof Key key && key.refersTo(id);
        }
    }

    private ReadDuplicateIds() {}

    static void add(String id, String trail) {
        for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            TRAILS.remove(key);
        }
        TRAILS.putIfAbsent(new Key(id, COLLECTED), trail);
    }

    /** Null unless this object was read from a message. */
    static String trailOf(String id) {
        String trail = TRAILS.isEmpty() ? null : TRAILS.get(new Key(id, null));
        Reference.reachabilityFence(id);
        return trail;
    }
}
