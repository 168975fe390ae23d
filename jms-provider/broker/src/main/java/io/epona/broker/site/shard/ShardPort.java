package io.epona.broker.site.shard;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.ShardStep;
import io.epona.protocol.shard.ShardCut;
import java.io.IOException;

/** A command's connection to one shard of a site. One thread at a time. */
@FunctionalInterface
public interface ShardPort {
    /**
     * Blocks until the shard has done a step. A step that {@linkplain ShardStep#isForPrimary is for the primary} is
     * passed on to it.
     *
     * @throws IOException if the outcome is unknown
     */
    ShardStep.Result call(ShardStep step, ShardCut cut) throws IOException, RequestRejectedException;
}
