package io.epona.jms.link;

import io.epona.jms.session.SessionLink;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The shards that have lately not responded to a new connection within {@link SessionLink#SILENCE_MS}. Further
 * connections do not wait for them, so that an application with a connection per message is not delayed each time.
 * Thread-safe.
 */
public final class SilentShards {
    /**
     * How long a shard is remembered as silent. The entry must expire, because short-lived connections may all close
     * before they notice that the shard has recovered.
     */
    private static final long RETENTION_NS = TimeUnit.SECONDS.toNanos(15);

    private final Map<Shard, Long> noticedNs = new ConcurrentHashMap<>();

    private record Shard(long deploymentId, int number) {}

    public void add(long deploymentId, int shard, long nowNs) {
        noticedNs.values().removeIf(sinceNs -> nowNs - sinceNs >= RETENTION_NS);
        noticedNs.put(new Shard(deploymentId, shard), nowNs);
    }

    public void remove(long deploymentId, int shard) {
        noticedNs.remove(new Shard(deploymentId, shard));
    }

    public boolean contains(long deploymentId, int shard, long nowNs) {
        Long sinceNs = noticedNs.get(new Shard(deploymentId, shard));
        return sinceNs != null && nowNs - sinceNs < RETENTION_NS;
    }
}
