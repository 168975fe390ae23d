package io.epona.jms.receive;

import io.epona.jms.session.ErrorCodeAndText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The deliveries that an acknowledgement timeout has taken from a session's current work, until the application has been told. Guarded by the
 * session lock.
 */
public final class TimedOutDeliveries {
    /** Null while there are none. */
    private Map<ClientConsumer, Set<Long>> ids;

    private ErrorCodeAndText cause;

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
    public void setCause(ErrorCodeAndText inherited) {
        cause = inherited;
    }

    /** Why the current work cannot be committed or acknowledged as a whole; null if nothing has timed out. */
    public ErrorCodeAndText cause() {
        return cause;
    }

    /** Forgets a delivery that the application settles on its own. Returns the cause if it had timed out, and null otherwise. */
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
            clear();
        }
        return taken;
    }

    /** Called when the current work has ended. */
    public void clear() {
        ids = null;
        cause = null;
    }
}
