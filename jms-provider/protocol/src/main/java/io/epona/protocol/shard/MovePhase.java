package io.epona.protocol.shard;

/**
 * The phases of a move of slots from their <em>source</em> shards to their <em>target</em> shards. All shards have one
 * phase before any gets the next.
 */
public enum MovePhase {
    /** No slot is moving. */
    NONE,
    /** Clients hold back their sends to the moving slots. The sources still accept those in transit. */
    FENCED,
    /** The sources reject the moving slots. The targets hold the messages of those slots. */
    CLOSED,
    /** Clients send to the targets, and the sources hand over their backlog. The move ends once they have none left. */
    ASSIGNED
}
