package io.epona.broker.message.queue;

/** Verifies the messages of a run, just before they are delivered. See {@link ConsumerDeliverySender#deliver}. */
public interface RunVerifier {
    /**
     * Whether a message can be read without waiting for the disk. If not, starts to load it.
     *
     * @param aheadCount how many of the following messages of its lane to load then too
     */
    default boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
        return true;
    }

    /** Locates the record of a run's first message. Returns false if that is corrupt, and reports it for quarantine. */
    boolean verifyFirst(QueueEntryChunk chunk, int index);

    /** Whether a further message of that record is intact, and may join the run. If not, it begins the next run. */
    boolean verifyNext(QueueEntryChunk chunk, int index);
}
