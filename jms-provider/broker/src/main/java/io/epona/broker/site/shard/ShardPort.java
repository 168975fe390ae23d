package io.epona.broker.site.shard;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.ShardStep;
import io.epona.protocol.shard.ShardCut;
import java.io.IOException;

/** An operator's way to one shard of a site. One thread at a time. */
@FunctionalInterface
public interface ShardPort {
    /**
     * Blocks until that site has done a step, or its primary if the step {@linkplain ShardStep#isForPrimary is for that}.
     *
     * @throws IOException if the outcome is unknown
     */
    ShardStep.Result call(ShardStep step, ShardCut cut) throws IOException, RequestRejectedException;
}
