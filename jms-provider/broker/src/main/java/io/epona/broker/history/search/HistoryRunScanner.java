package io.epona.broker.history.search;

import io.epona.broker.storage.archive.HistoryRun;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.HistoryRunEncoder;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.MessageIndexQuery;
import io.epona.broker.storage.index.QueryIndexPrefilter;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalReads;
import io.epona.journal.JournalRecordView;

/**
 * Scans the runs of one destination in number order. Looks up each run when it gets there, so compaction may move them
 * meanwhile. Event loop only.
 */
final class HistoryRunScanner {
    /** The cost of a run that the index rules out, as the number of log bytes that could be read in the same time. */
    private static final int SKIP_COST = 256;

    private final IndexedJournal indexedJournal;
    private final MessageHistoryMetadata history;
    private final QueryIndexPrefilter prefilter;
    private final boolean readsEveryRun;
    private final JournalRecordView record = new JournalRecordView();
    private final HistoryRunRecord messages = new HistoryRunRecord();

    /** The current run, because the journal's view does not survive the appends of this scanner's user. */
    private final NioBuffer copy = NioBuffer.growable(0);

    private int destination;
    private boolean isExact;
    private long number;

    /** The run being read, or null between two runs. */
    private HistoryRun run;

    private boolean isAtEnd = true;

    /** @param query an index query for the wanted messages, though others may be returned too; null for all */
    HistoryRunScanner(IndexedJournal indexedJournal, MessageHistoryMetadata history, MessageIndexQuery query) {
        this.indexedJournal = indexedJournal;
        this.history = history;
        this.readsEveryRun = query == null;
        this.prefilter = new QueryIndexPrefilter(indexedJournal, query);
    }

    /** @param mustBeComplete whether a gap fails the scan, instead of being skipped */
    void start(int newDestination, long after, boolean mustBeComplete) {
        destination = newDestination;
        number = after;
        isExact = mustBeComplete;
        run = null;
        isAtEnd = false;
    }

    /**
     * Advances to the next message.
     *
     * @param last the scan ends at the first higher number
     * @return false at the end, or if the budget is spent
     * @throws JournalFailedException if messages were dropped or are unreadable; after damage, the scan can continue
     */
    boolean next(long last, JournalReadBudget budget) {
        while (!isAtEnd && !budget.isSpent()) {
            if (run == null) {
                enterNextRun(budget);
            } else if (!messages.next()) {
                number = Math.max(number, Math.min(run.last(), last));
                isAtEnd = run.last() > last;
                run = null;
            } else if (messages.number() > last) {
                number = Math.max(number, last);
                isAtEnd = true;
            } else if (messages.number() > number) {
                number = messages.number();
                budget.charge(messages.message().length());
                requireIntact();
                return true;
            }
            isAtEnd |= number >= last;
        }
        return false;
    }

    private void requireIntact() {
        if (!messages.message().isIntact()) {
            indexedJournal.reportDamage(run.position());
            throw JournalFailedException.damage(
                    "checksum of a retained message does not match: position=" + run.position());
        }
    }

    private void enterNextRun(JournalReadBudget budget) {
        long complete = history.completeAfter(destination);
        if (isExact && number < complete) {
            throw new JournalFailedException("messages were dropped from the log before they were read: oldest="
                    + MessageHistoryReader.timeOf(complete));
        }
        RetainedDestination retained = history.archive().find(destination);
        number = retained == null || isExact ? number : Math.max(number, retained.start());
        HistoryRun next = retained == null ? null : retained.runAfter(number);
        budget.charge(SKIP_COST);
        if (next == null) {
            isAtEnd = true;
        } else if (isExact && next.after() > number) {
            throw skipGap(next.after());
        } else if (next.position() < indexedJournal.journal().oldestPosition()) {
            throw skipGap(next.last());
        } else if (!prefilter.mayMatch(next.position(), budget)) {
            number = next.last();
        } else if (!budget.isSpent() && budget.require(fetch(retained, next))) {
            load(next);
        }
    }

    private boolean fetch(RetainedDestination retained, HistoryRun next) {
        JournalReads reads = indexedJournal.journal().reads();
        boolean isFetched = reads.fetch(next.position(), next.length());
        HistoryRun following = readsEveryRun ? retained.runAfter(next.last()) : null;
        if (following != null) {
            reads.readAhead(following.position(), following.length());
        }
        return isFetched;
    }

    private JournalFailedException skipGap(long end) {
        String range = "from=" + MessageHistoryReader.timeOf(number) + " to=" + MessageHistoryReader.timeOf(end);
        number = end;
        return JournalFailedException.damage("retained messages were lost to corruption: " + range);
    }

    private void load(HistoryRun next) {
        Journal journal = indexedJournal.journal();
        try {
            journal.read(next.position(), record);
        } catch (JournalFailedException e) {
            number = e.isReadError() ? number : next.last();
            throw e;
        }
        run = next;
        if (record.length() > 2 * HistoryRunEncoder.MAX_LENGTH) {
            // This is a single message, which is used at once.
            messages.wrap(record);
        } else {
            copy.checkLimit(record.length());
            copy.putBytes(0, record.buffer(), record.offset(), record.length());
            messages.wrap(copy, 0);
        }
    }

    /** The current message, valid until this scanner or the journal is next used. */
    StoredMessage message() {
        return messages.message();
    }

    long dueMs() {
        return messages.dueMs();
    }

    /** The number of the last message passed, which is the current one if {@link #next} returned true. */
    long number() {
        return number;
    }

    boolean isAtEnd() {
        return isAtEnd;
    }
}
