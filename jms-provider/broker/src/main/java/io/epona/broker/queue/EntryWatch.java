package io.epona.broker.queue;

/** Hears of the entries of a lane whose states change. */
interface EntryWatch {
    /** The state of an entry is about to change; {@link #enter} follows. */
    void leave(EntryChunk chunk, int index);

    /** The state of an entry has changed. */
    void enter(EntryChunk chunk, int index);

    /** A branch of a distributed transaction has consumed a message that is in flight. */
    void hold(EntryChunk chunk, int index);

    /** A session works again on the branch that has consumed a message. */
    void resume(EntryChunk chunk, int index, Object session);
}
