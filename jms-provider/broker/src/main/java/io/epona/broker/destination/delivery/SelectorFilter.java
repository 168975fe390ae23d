package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.selector.MessageKeys;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.storage.index.SelectorIndexPrefilter;

/** Filters queue entries with a JMS message selector. */
record SelectorFilter(MessageSelector selector, SelectorIndexPrefilter prefilter, QueuedMessageReader message)
        implements QueueEntryFilter {
    /** A long selector costs as much as many short ones. */
    private static final int CHARACTERS_PER_UNIT_SHIFT = 5;

    @Override
    public boolean matches(QueueEntryChunk chunk, int index) {
        return message.read(chunk, index) && selector.matches(message.buffer(), message.offset(), message.length());
    }

    @Override
    public boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
        return message.fetch(chunk, index, aheadCount);
    }

    @Override
    public boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        return prefilter.mayMatch(chunk.position(index), chunk.length(index), budget);
    }

    @Override
    public boolean readKeys(QueueEntryChunk chunk, int index, MessageKeys keys) {
        return message.read(chunk, index) && keys.read(message.buffer(), message.offset(), message.length());
    }

    @Override
    public boolean isSelectorOnly() {
        return true;
    }

    @Override
    public int cost() {
        return selector.text().length() >>> CHARACTERS_PER_UNIT_SHIFT;
    }

    @Override
    public String toString() {
        return selector.text();
    }
}
