package io.epona.jms.receive;

import io.epona.jms.session.ErrorCodeAndText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The deliveries that an acknowledgement timeout has taken from a session's current work, until the application has
 * been told. Guarded by the session lock.
 */
public final class TimedOutDeliveries {
    /** Null while there are none. */
    private Map<ClientConsumer, Set<Long>> ids;

    private ErrorCodeAndText cause;
    /** The causes of the session's parts on removed shards. Null while there are none. */
    private Map<TimedOutDeliveries, ErrorCodeAndText> inherited;

    void add(ClientConsumer consumer, DeliveryIdRanges ranges, ErrorCodeAndText newCause) {
        cause = newCause;
        ids = ids == null ? new HashMap<>() : ids;
        Set<Long> own = ids.computeIfAbsent(consumer, key -> new HashSet<>());
        for (int i = 0; i < ranges.count(); i++) {
            for (long id = ranges.from(i); id <= ranges.to(i); id++) {
                own.add(id);
            }
        }
    }

    /** Takes over the cause from the session's part on a shard that was removed. */
    public void inherit(TimedOutDeliveries removed, ErrorCodeAndText itsCause) {
        inherited = inherited == null ? new LinkedHashMap<>() : inherited;
        inherited.put(removed, itsCause);
    }

    /** Drops the cause of a removed part, whose deliveries have all been settled one by one. */
    public void release(TimedOutDeliveries removed) {
        if (inherited != null && inherited.remove(removed) != null && inherited.isEmpty()) {
            inherited = null;
        }
    }

    /** Why the current work cannot be committed or acknowledged as a whole; null if nothing has timed out. */
    public ErrorCodeAndText cause() {
        if (cause != null || inherited == null) {
            return cause;
        }
        return inherited.values().iterator().next();
    }

    /**
     * Forgets a delivery that the application settles on its own. Returns the cause if it had timed out, and null
     * otherwise.
     */
    public ErrorCodeAndText take(ClientConsumer consumer, long deliveryId) {
        Set<Long> own = ids == null ? null : ids.get(consumer);
        if (own == null || !own.remove(deliveryId)) {
            return null;
        }
        ErrorCodeAndText taken = cause;
        if (own.isEmpty()) {
            ids.remove(consumer);
        }
        if (ids.isEmpty()) {
            ids = null;
            cause = null;
        }
        return taken;
    }

    /** Called when the current work has ended. */
    public void clear() {
        ids = null;
        cause = null;
        inherited = null;
    }
}
