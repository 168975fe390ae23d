package io.epona.broker.storage.scrub;

import io.epona.broker.storage.effect.VerifyingJournalCursor;
import io.epona.broker.storage.effect.VerifyingJournalCursor.StepResult;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalSegment;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.ObjLongConsumer;

/**
 * Verifies the log as far as it was durable when the pass began, in short steps. A failed read says nothing about the
 * records, and must not keep later segments from being verified. So the rest of its segment is put aside, and can be
 * {@linkplain #retry tried again} at the end. Confined to the journal's owner.
 */
public final class ScrubPass {
    private final Journal journal;
    private final ObjLongConsumer<StepResult> onDamage;
    private final Queue<Range> due = new ArrayDeque<>();
    private final Queue<Range> unreadable = new ArrayDeque<>();

    /** Reads the first range that is due; null until that has begun. */
    private VerifyingJournalCursor cursor;

    private JournalFailedException failure;

    private record Range(long start, long end) {}

    /** @param onDamage receives the kind and position of each damage */
    public ScrubPass(Journal journal, ObjLongConsumer<StepResult> onDamage) {
        this.journal = journal;
        this.onDamage = onDamage;
        due.add(new Range(journal.oldestPosition(), journal.durablePosition()));
    }

    /** Verifies records until the budget is spent or a read is awaited, and returns their size. */
    public long step(JournalReadBudget budget) {
        long length = 0;
        while (!isAtEnd() && !budget.isSpent()) {
            // Compaction may have overtaken the pass, and has verified what it copied.
            Range range = due.element();
            long start = Math.max(journal.oldestPosition(), cursor == null ? range.start() : cursor.position());
            if (cursor == null || cursor.position() != start) {
                cursor = new VerifyingJournalCursor(journal.fileCursor(start, range.end()));
            }
            if (budget.require(cursor.fetch())) {
                long verified = verifyNext(range.end());
                budget.charge(verified);
                length += verified;
            }
        }
        return length;
    }

    private long verifyNext(long end) {
        long start = cursor.position();
        try {
            StepResult found = cursor.next();
            long length = cursor.position() - start;
            if (found == StepResult.END) {
                due.remove();
                cursor = null;
            } else if (found.isDamage()) {
                onDamage.accept(found, cursor.start());
            }
            return length;
        } catch (JournalFailedException e) {
            failure = e;
            JournalSegment segment = journal.segment(cursor.position());
            long next = Math.min(end, segment.basePosition() + segment.length());
            unreadable.add(new Range(cursor.position(), next));
            cursor = new VerifyingJournalCursor(journal.fileCursor(next, end));
            return 0;
        }
    }

    /** Whether everything is verified, or has been put aside. */
    public boolean isAtEnd() {
        return due.isEmpty();
    }

    /** The last failed read since the pass began or was retried. */
    public Optional<JournalFailedException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Makes the next steps read what was put aside. */
    public void retry() {
        due.addAll(unreadable);
        unreadable.clear();
        failure = null;
    }
}
