package io.epona.broker.index;

import io.epona.broker.index.SegmentIndex.Places;
import io.epona.broker.store.MessageRecord;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalSegment;
import io.epona.journal.RecordView;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * Walks the records of a part of the log in order: in segments with an index those that may be sought, in others all. Event loop
 * only.
 */
public final class LogWalk {
    /** To look into an index takes about as long as to read so much of the log... */
    private static final int INDEX_COST = 32 * 1024;

    /** ...and to look a record up in a segment, so much. */
    private static final int RECORD_COST = 2 * 1024;

    private final Journal journal;
    private final BiFunction<JournalSegment, Sought, Places> index;
    private final LongConsumer onDamage;
    private final MessageRecord message = new MessageRecord();
    private final Sought sought;
    private final long limit;
    private long position;
    /** Up to where it is known how to go on. */
    private long knownEnd;
    /** Null where an index leads. */
    private JournalCursor cursor;

    private Places places;
    private int next;
    private long passedNumber;

    LogWalk(
            Journal journal,
            BiFunction<JournalSegment, Sought, Places> index,
            LongConsumer onDamage,
            long position,
            long limit,
            Sought sought) {
        this.journal = journal;
        this.index = index;
        this.onDamage = onDamage;
        this.position = position;
        this.limit = limit;
        this.sought = sought;
        this.knownEnd = position;
    }

    /**
     * Goes on to the next record.
     *
     * @param view is pointed at it; valid until the next call of any method of this walk or its journal
     * @return false if this is at its end, or the budget is spent
     * @throws JournalFailedException if the log is damaged here, or was dropped in spite of the pin; the journal itself has not
     *     failed. After {@linkplain JournalFailedException#isDamage damage}, the walk can go on with the next intact record
     */
    public boolean next(RecordView view, ReadBudget budget) {
        while (!isAtEnd() && !budget.isSpent()) {
            if (position < journal.oldestPosition()) {
                throw new JournalFailedException("messages were dropped from the log before they were read: position="
                        + position + " oldestPosition=" + journal.oldestPosition());
            } else if (position >= knownEnd) {
                enter(budget);
            }
            if (nextIntact(view, budget)) {
                return true;
            }
        }
        return false;
    }

    private boolean nextIntact(RecordView view, ReadBudget budget) {
        boolean isFound;
        try {
            isFound = cursor == null ? lookUp(view, budget) : read(view, budget);
        } catch (JournalFailedException e) {
            if (e.isDamage()) {
                skipDamage();
            }
            throw e;
        }
        if (isFound && message.wrap(view) && !message.stored().isIntact()) {
            onDamage.accept(view.position());
            throw JournalFailedException.damage("checksum of a message does not match: position=" + view.position());
        }
        return isFound;
    }

    private void skipDamage() {
        if (cursor == null) {
            cursor = journal.cursor(places.positions()[next], limit);
        }
        onDamage.accept(cursor.position());
        cursor.skipDamage();
        position = Math.min(cursor.position(), limit);
    }

    private void enter(ReadBudget budget) {
        places = null;
        knownEnd = limit;
        if (sought != null) {
            JournalSegment segment = journal.segment(position);
            knownEnd = Math.min(limit, segment.basePosition() + segment.length());
            places = index.apply(segment, sought);
            budget.charge(INDEX_COST);
        }
        if (places != null && places.end() <= position) {
            places = null;
        }
        if (places != null) {
            knownEnd = Math.min(knownEnd, places.end());
            cursor = null;
            int found = Arrays.binarySearch(places.positions(), position);
            next = found < 0 ? -found - 1 : found;
        } else if (cursor == null) {
            cursor = journal.cursor(position, limit);
        }
    }

    private boolean read(RecordView view, ReadBudget budget) {
        boolean isFound = cursor.next(view);
        long reached = isFound ? cursor.position() : limit;
        budget.charge(reached - position);
        position = reached;
        return isFound;
    }

    private boolean lookUp(RecordView view, ReadBudget budget) {
        long[] positions = places.positions();
        if (next == positions.length || positions[next] >= knownEnd) {
            position = knownEnd;
            // The index may reach beyond the limit, and a reader may go on from there later.
            passedNumber = knownEnd == places.end() ? places.lastNumber() : passedNumber;
            return false;
        }
        journal.read(positions[next], view);
        next++;
        position = view.position() + view.recordLength();
        budget.charge(RECORD_COST + view.recordLength());
        return true;
    }

    /** Whether there is nothing further. */
    public boolean isAtEnd() {
        return position >= limit;
    }

    /** Where the next record is looked for. */
    public long position() {
        return position;
    }

    /** Messages that were added with numbers up to this one have been passed, seen or not. */
    public long passedNumber() {
        return passedNumber;
    }
}
