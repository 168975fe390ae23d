package io.epona.jms.message;

import io.epona.protocol.GroupHash;
import io.epona.protocol.message.DuplicateIdProperties;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The duplicate ids of the messages that a session is working on, with their {@link DuplicateIdProperties#TRAIL}. A new
 * message with such an id is a return, and is sent with that trail. Thread-safe.
 */
public final class ReceivedDuplicateIds {
    private static final int MAX_IDS = 20_000;

    /** The sessions from which a thread has received ids. Weak, so that a server's threads keep no class loader. */
    private static final ThreadLocal<Set<ReceivedDuplicateIds>> OF_THREAD = new ThreadLocal<>();

    /** By the hash of the id, which may be long. The broker ignores the trail of another id. */
    private final Map<Long, String> trails = new LinkedHashMap<>();

    /** Spares messages without an id the monitor. */
    private volatile boolean isEmpty = true;

    private boolean needsRead;

    /** Adds a message that the application gets before it is acknowledged. */
    public void add(EponaMessage message) {
        add(message, false);
    }

    /**
     * Replaces all with a message that is acknowledged already. Nothing tells when the work on it ends, so it counts
     * only once the application has read its id.
     */
    public void replaceWithAcknowledged(EponaMessage message) {
        clear();
        add(message, true);
    }

    private void add(EponaMessage message, boolean isAcknowledged) {
        MessageProperties properties = message.propertiesWithTrail();
        String id = properties == null ? null : properties.consume(this);
        if (id == null) {
            return;
        }
        if (OF_THREAD.get() == null) {
            OF_THREAD.set(Collections.newSetFromMap(new WeakHashMap<>()));
        }
        OF_THREAD.get().add(this);
        synchronized (this) {
            trails.merge(GroupHash.of(id), properties.receivedTrail(), ReceivedDuplicateIds::join);
            if (trails.size() > MAX_IDS) {
                trails.remove(trails.keySet().iterator().next());
            }
            needsRead = isAcknowledged;
            isEmpty = false;
        }
    }

    /** Messages from different destinations may have the same id. Either trail may be null. */
    private static String join(String older, String newer) {
        if (older == null || newer == null || older.equals(newer)) {
            return newer == null ? older : newer;
        }
        return newer.length() + older.length() < DuplicateIdProperties.MAX_TRAIL_LENGTH ? newer + ' ' + older : newer;
    }

    /** Forgets a message that was acknowledged on its own. */
    public void remove(EponaMessage message) {
        MessageProperties properties = message.propertiesWithTrail();
        String id = properties == null ? null : properties.consume(this);
        if (id != null) {
            synchronized (this) {
                trails.remove(GroupHash.of(id), properties.receivedTrail());
            }
        }
    }

    public void clear() {
        if (!isEmpty) {
            synchronized (this) {
                trails.clear();
                isEmpty = true;
            }
        }
    }

    synchronized void onRead(Object id, String trail) {
        // Boxed numbers may be shared, so their identity says nothing about where they come from.
        if (id instanceof String text) {
            ReadDuplicateIds.add(text, trail);
        }
        needsRead = needsRead && !trails.containsKey(GroupHash.of(id.toString()));
    }

    /** The trail for a message that this session sends from the current thread; null unless it is a return. */
    String trailOf(Object id) {
        String read = id instanceof String text ? ReadDuplicateIds.trailOf(text) : null;
        if (read != null) {
            return read;
        }
        String trail = find(id);
        Set<ReceivedDuplicateIds> sessions = OF_THREAD.get();
        if (sessions != null) {
            sessions.removeIf(session -> session.isEmpty);
            for (ReceivedDuplicateIds session : sessions) {
                trail = session == this ? trail : join(session.find(id), trail);
            }
        }
        return trail;
    }

    private synchronized String find(Object id) {
        return isEmpty || needsRead ? null : trails.get(GroupHash.of(id.toString()));
    }
}
