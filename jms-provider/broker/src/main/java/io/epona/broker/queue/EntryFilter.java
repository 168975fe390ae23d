package io.epona.broker.queue;

/** Tells which messages of a queue a consumer wants. The answer for a message is always the same. */
@FunctionalInterface
public interface EntryFilter {
    /** Whether the consumer wants this message. */
    boolean matches(EntryChunk chunk, int index);

    /** False if it is certain, without a look into the message, that the consumer does not want it. */
    default boolean mayMatch(EntryChunk chunk, int index, ScanBudget budget) {
        return true;
    }

    /** What it costs to tell, beside what looking into any message costs; in the units of {@link ScanBudget}. */
    default int cost() {
        return 0;
    }
}
