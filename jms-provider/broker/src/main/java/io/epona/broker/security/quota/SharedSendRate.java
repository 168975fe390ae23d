package io.epona.broker.security.quota;

import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.SharedUse;
import java.util.function.Consumer;

/**
 * Makes the shards of a partitioned destination share one user's send rate. Each tells the others what the user has
 * sent to it, and they add that to the price of the user's next sends to such destinations. A byte costs at most as
 * many as there are shards, so a flood on one shard cannot starve the user's keys on another. Event loop only.
 */
public final class SharedSendRate {
    /** A user at the limit causes this many reports a second to each shard. */
    private static final int REPORTS_PER_SECOND = 20;

    private final SendRateLimiter limiter;

    /** By shard, the bytes that it has yet to learn of. */
    private final long[] unreported = new long[ShardMap.MAX_SHARDS];

    /** The bytes that other shards have accepted, and that no send has paid for here. */
    private long owed;

    SharedSendRate(SendRateLimiter limiter) {
        this.limiter = limiter;
    }

    /**
     * Accounts for sends that the limiter has charged once.
     *
     * @param others the set of the other shards of their destination
     * @param relay null if their client cannot pass on a report
     */
    public void onSent(long bytes, int others, Consumer<SharedUse> relay) {
        long paid = Math.min(owed, bytes * Integer.bitCount(others));
        if (paid > 0) {
            owed -= paid;
            limiter.charge(paid, true);
        }
        for (int left = relay == null ? 0 : others; left != 0; left &= left - 1) {
            int shard = ShardSets.lowest(left);
            unreported[shard] += bytes;
            if (unreported[shard] >= limiter.rate() / REPORTS_PER_SECOND) {
                relay.accept(SharedUse.ofSends(shard, unreported[shard]));
                unreported[shard] = 0;
            }
        }
    }

    /** Applies another shard's report. Of the earlier ones, only a second's worth stays owed. */
    public void onSentElsewhere(long bytes) {
        owed = Math.min(owed, limiter.rate()) + Math.max(0, Math.min(Integer.MAX_VALUE, bytes));
    }
}
