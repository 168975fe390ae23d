package io.epona.broker.history.search;

import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.MessageIndexQuery;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Searches all persistent messages in the journal, consumed or not, and returns each once: first those in runs, by
 * destination, and then the rest of the log, including compaction's copies of live messages. Event loop only.
 */
public final class StoredMessageSearch {
    private final IndexedJournal journal;
    private final ArchivedMessageSearch archived;
    private final JournalMessageScanner scanner;
    private final JournalReadBudget budget = new JournalReadBudget();
    private final EncodedMessage encoded = new EncodedMessage();

    /** The numbers that were returned from runs. The log may have these messages again. */
    private final Map<DestinationKey, NumberRange> returned = new HashMap<>();

    private long highestReturned;

    /** The destination whose runs are being read, and its entry in {@link #returned}. */
    private int destination;

    private NumberRange range;

    private record DestinationKey(boolean isQueue, String name) {}

    private static final class NumberRange {
        private long first = Long.MAX_VALUE;
        private long last;
    }

    /**
     * Creates a search for the messages after a number.
     *
     * @param copiesAfter the same for compaction's copies, which are not in number order
     * @param query an index query for the wanted messages, though others may be returned too; null for all
     * @param isWanted selects the destinations whose runs are read
     */
    public StoredMessageSearch(
            IndexedJournal journal,
            MessageHistoryMetadata history,
            long after,
            long copiesAfter,
            MessageIndexQuery query,
            Predicate<RetainedDestination> isWanted) {
        this.journal = journal;
        archived = new ArchivedMessageSearch(journal, history, after, query, isWanted);
        scanner = new JournalMessageScanner(journal, history, after, query).includeCopies(copiesAfter);
    }

    /** Begins or continues a step, and renews the pin. */
    public void refill() {
        budget.refill(JournalReadBudget.STEP_LENGTH);
        scanner.renewPin();
    }

    /** Whether the step is interrupted until a read has ended. */
    public boolean isAwaitingRead() {
        return budget.isAwaitingRead();
    }

    /** See {@link IndexedJournal#continueWith}. */
    public void continueWith(Runnable step) {
        journal.continueWith(budget, step);
    }

    /**
     * Advances to the next message.
     *
     * @param last the highest message number to return
     * @return false at the end, or if the read budget is spent
     * @throws io.epona.journal.JournalFailedException if the journal is unreadable here; it has not failed itself
     */
    public boolean next(long last) {
        if (archived.next(last, budget)) {
            noteReturned();
            return true;
        }
        while (archived.isAtEnd() && scanner.next(last, budget)) {
            if (!wasReturned()) {
                return true;
            }
        }
        return false;
    }

    private void noteReturned() {
        if (destination != archived.destination()) {
            destination = archived.destination();
            range = returned.computeIfAbsent(destinationOfMessage(), _ -> new NumberRange());
        }
        range.first = Math.min(range.first, found());
        range.last = Math.max(range.last, found());
        highestReturned = Math.max(highestReturned, found());
    }

    private boolean wasReturned() {
        NumberRange numbers = found() > highestReturned ? null : returned.get(destinationOfMessage());
        return numbers != null && found() >= numbers.first && found() <= numbers.last;
    }

    private DestinationKey destinationOfMessage() {
        StoredMessage message = message();
        encoded.wrap(message.buffer(), message.offset(), message.length());
        return new DestinationKey(encoded.isForQueue(), encoded.text(MessagePart.DESTINATION));
    }

    /** Whether the search is still reading runs, from where it cannot be continued by {@link #number}. */
    public boolean isInRuns() {
        return !archived.isAtEnd();
    }

    /** The current message, valid until this search or the journal is next used. */
    public StoredMessage message() {
        return isInRuns() ? archived.message() : scanner.message().stored();
    }

    /** The current message's number. */
    public long found() {
        return isInRuns() ? archived.number() : scanner.found();
    }

    /** See {@link JournalMessageScanner#isRepeatedAt}. */
    public boolean isRepeatedAt(long position) {
        return !isInRuns() && scanner.isRepeatedAt(position);
    }

    /** The number of the last message scanned in the log, wanted or not. */
    public long number() {
        return scanner.number();
    }

    public boolean isAtEnd() {
        return scanner.isAtEnd();
    }

    /** Whether the read position has been dropped from the journal. */
    public boolean isLost() {
        return scanner.isLost();
    }

    /** Releases the pin, for a search that stops before the end. */
    public void close() {
        scanner.close();
    }
}
