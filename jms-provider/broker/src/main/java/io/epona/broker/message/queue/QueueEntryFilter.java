package io.epona.broker.message.queue;

import io.epona.broker.message.recall.TrackedConsumer;
import io.epona.broker.message.selector.MessageKeys;
import io.epona.broker.message.selector.MessageSelector;

/** Decides which messages of a queue a consumer accepts. The result for a message never changes. */
@FunctionalInterface
public interface QueueEntryFilter {
    /** Whether the consumer accepts this message. */
    boolean matches(QueueEntryChunk chunk, int index);

    /** Whether {@link #matches} would not wait for the disk. See {@link RunVerifier#fetch}. */
    default boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
        return true;
    }

    /**
     * Returns false if the message can be ruled out without reading it. If the budget then {@linkplain
     * QueueScanBudget#isAwaitingRead awaits a read}, the caller should ask again after that.
     */
    default boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        return true;
    }

    /** The cost of evaluating the filter, on top of reading the message, in {@link QueueScanBudget} units. */
    default int cost() {
        return 0;
    }

    /** A selector that all accepted messages match, or null. */
    default MessageSelector selector() {
        return null;
    }

    /** Whether it accepts all messages that match its {@link #selector}, like any other filter of that selector. */
    default boolean isSelectorOnly() {
        return false;
    }

    /**
     * Reads the keys of any message of the queue, and returns whether it could. Only called if there is a
     * {@link #selector}.
     */
    default boolean readKeys(QueueEntryChunk chunk, int index, MessageKeys keys) {
        return false;
    }

    /** The form of a queue's restriction that applies to one of its consumers. */
    default QueueEntryFilter forConsumer(TrackedConsumer consumer) {
        return this;
    }

    /** Accepts what both filters do, and has the selector of the second. Null stands for no filter. */
    static QueueEntryFilter both(QueueEntryFilter first, QueueEntryFilter second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return new QueueEntryFilter() {
            @Override
            public boolean matches(QueueEntryChunk chunk, int index) {
                return first.matches(chunk, index) && second.matches(chunk, index);
            }

            @Override
            public boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
                return first.mayMatch(chunk, index, budget) && second.mayMatch(chunk, index, budget);
            }

            @Override
            public boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
                return first.fetch(chunk, index, aheadCount) && second.fetch(chunk, index, aheadCount);
            }

            @Override
            public int cost() {
                return first.cost() + second.cost();
            }

            @Override
            public MessageSelector selector() {
                return second.selector();
            }

            @Override
            public boolean readKeys(QueueEntryChunk chunk, int index, MessageKeys keys) {
                return second.readKeys(chunk, index, keys);
            }
        };
    }
}
