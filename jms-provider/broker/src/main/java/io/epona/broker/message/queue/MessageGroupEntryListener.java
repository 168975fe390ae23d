package io.epona.broker.message.queue;

/** Notified of state changes of a lane's entries, in order to track message groups. */
interface MessageGroupEntryListener {
    /** The state of an entry is about to change; {@link #enter} follows. */
    void leave(QueueEntryChunk chunk, int index);

    /** The state of an entry has changed. */
    void enter(QueueEntryChunk chunk, int index);

    /** An XA branch has consumed an in-flight message. */
    void hold(QueueEntryChunk chunk, int index);

    /** A session has resumed the XA branch that consumed a message. */
    void resume(QueueEntryChunk chunk, int index, Object session);
}
