package io.epona.protocol.shard;

import io.epona.protocol.wire.HandoverScope;

/**
 * The messages that a source is asked to hand over.
 *
 * @param targets the {@linkplain ShardSets set} of shards that accept transfers now
 * @param mapVersion the source must have this version
 * @param lastMessage for the moving keys, a message number that is not below that of any message which their senders
 *     have stored on the source
 */
public record BacklogSelection(HandoverScope scope, int targets, long mapVersion, long lastMessage) {
    /** Only the transfer that the source has already taken, if there is one. */
    public static final BacklogSelection OPEN_TRANSFER = new BacklogSelection(HandoverScope.OPEN_TRANSFER, 0, 0, 0);
}
