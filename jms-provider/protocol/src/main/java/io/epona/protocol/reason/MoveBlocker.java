package io.epona.protocol.reason;

import io.epona.protocol.shard.DefinitionKey;

/**
 * A condition for which a move or a drain waits.
 *
 * @param text describes it for an operator; nothing is decided by it
 * @param destination the queue or topic of a {@link Kind#MISSING_DESTINATION}; otherwise null
 */
public record MoveBlocker(Kind kind, String text, DefinitionKey destination) {
    /** The conditions that a move tells apart. */
    public enum Kind {
        /** A handover is under way, and needs only time. */
        IN_PROGRESS,
        /** Like {@link #IN_PROGRESS}, but the source estimates that nothing is left. A transfer may be in transit. */
        FINISHING,
        OPEN_TRANSACTION,
        /** A catch-up or a seek is still adding history to a subscription. */
        CATCHING_UP,
        TEMPORARY_DESTINATION,
        /** A target lacks the queue or topic of a transfer. */
        MISSING_DESTINATION,
        /** A target lacks a durable subscription. */
        MISSING_SUBSCRIPTION,
        /** A target is not ready for transfers, because its disk is full. */
        DISK_FULL,
        OTHER
    }

    public MoveBlocker(Kind kind, String text) {
        this(kind, text, null);
    }

    /** Whether it only reports the progress of a handover. */
    public boolean isProgress() {
        return kind == Kind.IN_PROGRESS || kind == Kind.FINISHING;
    }

    @Override
    public String toString() {
        return text;
    }
}
