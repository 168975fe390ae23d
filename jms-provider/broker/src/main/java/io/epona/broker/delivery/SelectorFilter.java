package io.epona.broker.delivery;

import io.epona.broker.index.Sieve;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryFilter;
import io.epona.broker.queue.ScanBudget;
import io.epona.broker.selector.Selector;

/** Filters queue entries with a JMS message selector. */
record SelectorFilter(Selector selector, Sieve sieve, MessageReader message) implements EntryFilter {
    /** A long selector costs as much as many short ones. */
    private static final int CHARACTERS_PER_UNIT_SHIFT = 5;

    @Override
    public boolean matches(EntryChunk chunk, int index) {
        return message.read(chunk, index) && selector.matches(message.buffer(), message.offset(), message.length());
    }

    @Override
    public boolean mayMatch(EntryChunk chunk, int index, ScanBudget budget) {
        return sieve.lets(chunk.position(index), chunk.length(index), budget);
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
