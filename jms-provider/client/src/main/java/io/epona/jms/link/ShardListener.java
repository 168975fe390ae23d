package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.shard.SharedUse;

/**
 * The owner of a connection that is one of the links to a deployment's shards. Event loop, unless a method says
 * otherwise.
 */
public interface ShardListener {
    /** The owner of a connection that does not route. */
    ShardListener NONE = new ShardListener() {};

    /** The number of the shard; 0 until it is known. Any thread. */
    default int shard() {
        return 0;
    }

    /** The newest map that any link has got; null if there is none. */
    default ShardMap map() {
        return null;
    }

    default void onMap(int shard, ShardMap map) {}

    default void onResolution(BranchResolution resolution) {}

    default void onSharedUse(SharedUse use) {}

    /** Called with a message about a move's hold, which is for another shard. */
    default void onResolution(HoldResolution resolution) {}

    /** The link is established with all sessions open, or an attempt has failed. */
    default void onAttemptEnded(boolean isConnected) {}

    /**
     * Called when the resume timeout has passed. Returns whether to keep trying, because other shards are reachable.
     */
    default boolean onOverdue() {
        return false;
    }

    /** A forced promotion has replaced the primary that this link has last used. */
    default void onReplaced(ShardPromotion promotion) {}

    /** The connection has failed permanently. */
    default void onFailed(ErrorCodeAndText reason) {}
}
