package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.storage.index.IndexedJournal;

/** Turns selectors into filters of queue entries, which use the journal's indexes where they can. Event loop only. */
public final class SelectorFilterFactory {
    private final IndexedJournal indexedJournal;
    private final QueuedMessageReader message;

    public SelectorFilterFactory(IndexedJournal indexedJournal, QueuedMessageReader message) {
        this.indexedJournal = indexedJournal;
        this.message = message;
    }

    /** Creates the filter for a selector; null if the selector is null. */
    public QueueEntryFilter create(MessageSelector selector) {
        return selector == null ? null : new SelectorFilter(selector, indexedJournal.prefilterFor(selector), message);
    }
}
