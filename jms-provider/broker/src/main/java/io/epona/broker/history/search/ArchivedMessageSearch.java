package io.epona.broker.history.search;

import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.MessageIndexQuery;
import java.util.function.Predicate;

/** Searches the runs of several destinations, one destination after the other. Skips gaps. Event loop only. */
public final class ArchivedMessageSearch {
    private final MessageHistoryMetadata history;
    private final HistoryRunScanner runs;
    private final Predicate<RetainedDestination> isWanted;
    private final long after;
    private int destination;
    private boolean isAtEnd;

    /**
     * Creates a search for the messages after a number.
     *
     * @param query an index query for the wanted messages, though others may be returned too; null for all
     */
    public ArchivedMessageSearch(
            IndexedJournal journal,
            MessageHistoryMetadata history,
            long after,
            MessageIndexQuery query,
            Predicate<RetainedDestination> isWanted) {
        this.history = history;
        this.runs = new HistoryRunScanner(journal, history, query);
        this.isWanted = isWanted;
        this.after = after;
        this.isAtEnd = !history.archive().hasRuns();
    }

    /**
     * Advances to the next message.
     *
     * @param last the highest message number to return
     * @return false at the end, or if the budget is spent
     * @throws io.epona.journal.JournalFailedException if a run is unreadable
     */
    public boolean next(long last, JournalReadBudget budget) {
        while (!isAtEnd && !budget.isSpent()) {
            if (runs.next(last, budget)) {
                return true;
            } else if (runs.isAtEnd()) {
                enterNextDestination();
            }
        }
        return false;
    }

    private void enterNextDestination() {
        RetainedDestination next = history.archive().after(destination);
        isAtEnd = next == null;
        if (next != null) {
            destination = next.number();
            if (isWanted.test(next)) {
                runs.start(destination, after, false);
            }
        }
    }

    /** The current message, valid until this search or the journal is next used. */
    public StoredMessage message() {
        return runs.message();
    }

    /** The current message's number. */
    public long number() {
        return runs.number();
    }

    /** The number of the current message's destination. */
    public int destination() {
        return destination;
    }

    public boolean isAtEnd() {
        return isAtEnd;
    }
}
