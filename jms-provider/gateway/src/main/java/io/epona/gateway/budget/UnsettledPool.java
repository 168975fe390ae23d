package io.epona.gateway.budget;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many deliveries await settlement, since the gateway remembers each. As the pool fills, it lowers the
 * receivers' prefetch to equal shares, but never below one message. It closes nobody.
 */
final class UnsettledPool {
    private final long capacity;
    private final Map<String, Long> countBySource = new HashMap<>();
    private final Set<DeliveryQuota> paused = new LinkedHashSet<>();
    private long count;

    UnsettledPool(long capacity) {
        this.capacity = capacity;
    }

    void add(String source, long change) {
        count += change;
        countBySource.merge(source, change, (held, more) -> held + more == 0 ? null : held + more);
    }

    /**
     * How many more a receiver may take: up to eight times what is then free. A source gets three quarters of the pool.
     */
    long allowance(String source, long own) {
        long free = Math.min(capacity - count, capacity / 4 * 3 - countBySource.getOrDefault(source, 0L));
        return Math.max(own == 0 ? 1 : 0, (8 * free - own) / 9);
    }

    void pause(DeliveryQuota quota) {
        paused.add(quota);
    }

    /** Returns whether it was paused. */
    boolean unpause(DeliveryQuota quota) {
        return !paused.isEmpty() && paused.remove(quota);
    }

    /** Resumes the receivers for which others have made room. */
    void resumePaused() {
        for (DeliveryQuota quota : List.copyOf(paused)) {
            if (quota.allowance() > 0) {
                paused.remove(quota);
                quota.wake();
            }
        }
    }

    int pausedCount() {
        return paused.size();
    }
}
