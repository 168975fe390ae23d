package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a slow deletion of durable subscriptions from reporting success after a supervisor has taken it for an interrupted one, and copied
 * them back. It does not delete them again, since an application may have created them instead. For one call.
 */
public final class DeletionCheck {
    /** For how long a supervisor must have seen the same difference between shards before it repairs that. */
    public static final long REPAIR_DELAY_NS = TimeUnit.SECONDS.toNanos(15);

    private final SessionShards shards;
    private final long startNs;

    /** Asks all shards. */
    public interface Lookup {
        boolean isFound() throws JMSException;
    }

    /** Call it before the first shard is changed. */
    public DeletionCheck(SessionShards shards) {
        this.shards = shards;
        this.startNs = shards.lock().nowNs();
    }

    /** Call it after the last shard was changed. It blocks only if the deletion was slow. */
    public void verify(String subject, Lookup lookup) throws JMSException {
        if (shards.count() > 1 && shards.lock().nowNs() - startNs >= REPAIR_DELAY_NS / 2 && lookup.isFound()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "a shard has delayed the deletion, and a subscription exists again; repeat the call: " + subject);
        }
    }
}
