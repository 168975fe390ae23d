package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a slow change of definitions from reporting success after a supervisor has taken it for an interrupted one, and
 * copied them to the shards that lack them. For one call.
 */
public final class SlowChangeCheck {
    /** For how long a supervisor must have seen the same difference between shards before it repairs that. */
    public static final long REPAIR_DELAY_NS = TimeUnit.SECONDS.toNanos(15);

    private final SessionShards shards;
    private final long startNs;

    /** Asks all shards whether a definition exists. */
    public interface Lookup {
        boolean isFound() throws JMSException;
    }

    /** Starts to time a change. It must be called before the first shard is changed. */
    public SlowChangeCheck(SessionShards shards) {
        this.shards = shards;
        this.startNs = shards.lock().nowNs();
    }

    private boolean isSlow() {
        return shards.count() > 1 && shards.lock().nowNs() - startNs >= REPAIR_DELAY_NS / 2;
    }

    /**
     * Throws if creating a subscription with a start position has been so slow that a supervisor may have copied it.
     * Such a copy starts at the end of the topic instead.
     */
    void verifyStartPosition(String subscription) throws JMSException {
        if (isSlow()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "a shard has delayed the creation, so the subscription may lack earlier messages; seek it to its start position: subscription="
                            + subscription);
        }
    }

    /**
     * Throws if a slow deletion finds its definition on a shard again. It does not delete again, since an application
     * may have created that definition. Call it after the last shard was changed; it blocks only if the deletion was
     * slow.
     */
    public void verifyDeleted(String subject, Lookup lookup) throws JMSException {
        if (isSlow() && lookup.isFound()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "a shard has delayed the deletion, and it exists again; repeat the call: " + subject);
        }
    }
}
