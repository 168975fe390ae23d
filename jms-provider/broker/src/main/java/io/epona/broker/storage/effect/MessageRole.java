package io.epona.broker.storage.effect;

/**
 * The part that an effect plays for those who search the log for messages: index, trace, replay and export. They switch
 * over the role in expressions without a default. A role implies a decoder, so a new effect that matters to them needs
 * a new role, unless {@link JournalMessageRecord} decodes it.
 */
public enum MessageRole {
    /** Contains numbered messages with their queues, as originals or copies; see {@link JournalMessageRecord}. */
    QUEUED,

    /** Contains a message of an open large transaction, without a number yet; see {@link JournalMessageRecord}. */
    PENDING,

    /** Gives the pending messages of a large transaction their numbers and queues. */
    COMMIT,

    /** Contains a run of retained messages; see {@link HistoryRunRecord}. */
    ARCHIVED,

    /** Removes messages from a queue. */
    REMOVAL,

    /** Returns delivered messages to a queue. */
    REQUEUE,

    /** A search skips the record. This includes the sends of an XA branch, since its commit writes them again. */
    NONE
}
