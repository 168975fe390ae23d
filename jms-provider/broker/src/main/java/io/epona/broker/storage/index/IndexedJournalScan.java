package io.epona.broker.storage.index;

import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.index.JournalSegmentIndex.IndexMatches;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * Scans a range of the log in order. Returns only the candidate records of segments with an index, and all records of
 * the others. Event loop only.
 */
public final class IndexedJournalScan {
    /** The cost of a record at a random position, as the number of log bytes that could be scanned in the same time. */
    private static final int RECORD_COST = 2 * 1024;
    /** How many of an index's candidates are read at once. */
    private static final int READ_AHEAD_COUNT = 32;

    private final Journal journal;
    private final BiFunction<JournalSegment, MessageIndexQuery, IndexLookup> index;
    private final LongConsumer onDamage;
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final MessageIndexQuery query;
    private long limit;
    private long position;
    /** The position up to which the current cursor or index result applies. */
    private long knownEnd;
    /** Null while an index result is followed. */
    private JournalCursor cursor;

    /** The lookup for the segment that was entered last; null before the first, and without a query. */
    private IndexLookup lookup;
    /** The size of the last candidate, as an estimate for the next ones. */
    private int candidateLength = RECORD_COST;

    private IndexMatches matches;
    private int next;
    private long passedNumber;
    private long damagedPosition;

    IndexedJournalScan(
            Journal journal,
            BiFunction<JournalSegment, MessageIndexQuery, IndexLookup> index,
            LongConsumer onDamage,
            long position,
            long limit,
            MessageIndexQuery query) {
        this.journal = journal;
        this.index = index;
        this.onDamage = onDamage;
        this.position = position;
        this.limit = limit;
        this.query = query;
        this.knownEnd = position;
    }

    /**
     * Advances to the next record.
     *
     * @param view is pointed at the record; valid until the next call on this scan or its journal
     * @return false if the scan is at its end or the budget is spent
     * @throws JournalFailedException if the log is damaged here or was dropped despite the pin; the journal itself has
     *     not failed. After {@linkplain JournalFailedException#isDamage damage}, the scan can continue with the next
     *     intact record
     */
    public boolean next(JournalRecordView view, JournalReadBudget budget) {
        while (!isAtEnd() && !budget.isSpent()) {
            if (position < journal.oldestPosition()) {
                throw new JournalFailedException("messages were dropped from the log before they were read: position="
                        + position + " oldestPosition=" + journal.oldestPosition());
            } else if (position >= knownEnd) {
                enter(budget);
            }
            if (!budget.isAwaitingRead() && budget.require(fetch()) && nextIntact(view, budget)) {
                return true;
            }
        }
        return false;
    }

    /** Moves the end of the scan to a later position. */
    public void extend(long newLimit) {
        limit = newLimit;
        knownEnd = position;
        cursor = null;
    }

    private boolean fetch() {
        if (cursor != null) {
            return cursor.fetch();
        } else if (!isCandidate(next) || journal.reads().fetch(matches.positions()[next], candidateLength)) {
            return true;
        }
        int ahead = next + 1;
        while (ahead < next + READ_AHEAD_COUNT
                && isCandidate(ahead)
                && journal.reads().readAhead(matches.positions()[ahead], candidateLength)) {
            ahead++;
        }
        return false;
    }

    private boolean isCandidate(int match) {
        return match < matches.positions().length && matches.positions()[match] < knownEnd;
    }

    private boolean nextIntact(JournalRecordView view, JournalReadBudget budget) {
        boolean isFound;
        try {
            isFound = cursor == null ? lookUp(view, budget) : read(view, budget);
        } catch (JournalFailedException e) {
            if (e.isDamage()) {
                skipDamage();
            }
            throw e;
        }
        if (isFound && message.wrap(view) && !message.areAllIntact()) {
            damagedPosition = view.position();
            onDamage.accept(damagedPosition);
            throw JournalFailedException.damage("checksum of a message does not match: position=" + view.position());
        }
        return isFound;
    }

    private void skipDamage() {
        if (cursor == null) {
            cursor = journal.cursor(matches.positions()[next], limit);
        }
        damagedPosition = cursor.position();
        cursor.skipDamage();
        position = Math.min(cursor.position(), limit);
    }

    private void enter(JournalReadBudget budget) {
        if (query != null && (lookup == null || !lookup.isFor(position))) {
            lookup = index.apply(journal.segment(position), query);
            budget.charge(IndexLookup.COST);
        }
        if (lookup != null && !budget.require(lookup.fetch())) {
            return;
        }
        matches = lookup != null && lookup.covers(position) ? lookup.matches() : null;
        knownEnd = lookup == null ? limit : Math.min(limit, lookup.segmentEnd());
        if (matches != null) {
            knownEnd = Math.min(knownEnd, matches.end());
            cursor = null;
            int found = Arrays.binarySearch(matches.positions(), position);
            next = found < 0 ? -found - 1 : found;
        } else if (cursor == null) {
            cursor = journal.cursor(position, limit);
        }
    }

    private boolean read(JournalRecordView view, JournalReadBudget budget) {
        boolean isFound = cursor.next(view);
        long reached = isFound ? cursor.position() : limit;
        budget.charge(reached - position);
        position = reached;
        return isFound;
    }

    private boolean lookUp(JournalRecordView view, JournalReadBudget budget) {
        if (!isCandidate(next)) {
            position = knownEnd;
            // The index may extend beyond the limit, and a reader may continue from there later.
            passedNumber = knownEnd == matches.end() ? matches.lastNumber() : passedNumber;
            return false;
        }
        journal.read(matches.positions()[next], view);
        candidateLength = view.recordLength();
        next++;
        position = view.position() + view.recordLength();
        budget.charge(RECORD_COST + view.recordLength());
        return true;
    }

    /** The start of the damage for which {@link #next} threw last. */
    public long damagedPosition() {
        return damagedPosition;
    }

    public boolean isAtEnd() {
        return position >= limit;
    }

    /** The position at which the search for the next record starts. */
    public long position() {
        return position;
    }

    /** The scan has passed all messages up to this number, whether or not it returned them. */
    public long passedNumber() {
        return passedNumber;
    }
}
