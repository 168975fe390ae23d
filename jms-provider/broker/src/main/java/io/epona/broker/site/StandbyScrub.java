package io.epona.broker.site;

import io.epona.broker.storage.effect.VerifyingJournalCursor;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalSegment;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Verifies a standby's journal as a cluster's follower does: soon after the start, then daily at a limited rate, and at
 * full speed on request. A replicated journal learns of the damage from the read, and its node resyncs. Confined to the
 * journal's owner.
 */
public final class StandbyScrub {
    private static final long FIRST_DELAY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long INTERVAL_NS = TimeUnit.DAYS.toNanos(1);

    /** The bytes that one step verifies. The agent takes no call during a step. */
    private static final int STEP_LENGTH = 4 * 1024 * 1024;

    /**
     * A requested pass satisfies further requests for this multiple of its duration, so a command that could not wait
     * for it succeeds when it is repeated.
     */
    private static final int VALIDITY_FACTOR = 60;

    private final Journal journal;
    private final LongSupplier nanoTime;
    private final SiteJournal siteJournal;
    private final JournalReadBudget budget = new JournalReadBudget();
    /** The bytes verified since the last pause. */
    private long unpacedLength;

    private long bytesPerSecond;
    private boolean isEnabled;

    /** Null between passes. */
    private VerifyingJournalCursor cursor;

    private long end;
    private long startedNs;
    private long dueNs;
    private boolean isRequested;
    private long validUntilNs;

    /**
     * The highest position at which damage was found. The problem ends when its segment is dropped, since the primary
     * has then shipped intact copies.
     */
    private long damagedPosition = -1;

    StandbyScrub(Journal journal, LongSupplier nanoTime, SiteJournal siteJournal) {
        this.siteJournal = siteJournal;
        this.journal = journal;
        this.nanoTime = nanoTime;
        validUntilNs = nanoTime.getAsLong();
        dueNs = validUntilNs + FIRST_DELAY_NS;
    }

    /** @param newBytesPerSecond 0 to scrub on request only */
    public void setRate(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Starts a pass at full speed, unless one is under way or recent. */
    public void request() {
        if (isEnabled && !isRequested && nanoTime.getAsLong() - validUntilNs >= 0) {
            isRequested = true;
            cursor = null;
        }
    }

    /** Whether a requested pass has yet to end. */
    public boolean isRequested() {
        return isRequested;
    }

    /** Turns the scrub on for a standby, and off otherwise. A primary's core has its own scrub. */
    void setEnabled(boolean isStandby) {
        isEnabled = isStandby;
        if (!isEnabled) {
            endPass();
        }
    }

    private void endPass() {
        isRequested = false;
        cursor = null;
    }

    void tick() {
        if (!isEnabled || !isRequested && (bytesPerSecond == 0 || nanoTime.getAsLong() - dueNs < 0)) {
            return;
        }
        if (cursor == null) {
            startedNs = nanoTime.getAsLong();
            end = journal.durablePosition();
        }
        if (cursor == null || cursor.position() < journal.oldestPosition()) {
            moveTo(journal.oldestPosition());
        }
        long start = cursor.position();
        budget.refill(isRequested ? STEP_LENGTH : (int) Math.min(STEP_LENGTH, bytesPerSecond));
        boolean hasMore = check();
        unpacedLength += cursor.position() - start;
        if (budget.isAwaitingRead()) {
            siteJournal.tickAfterRead();
            return;
        }
        long nowNs = nanoTime.getAsLong();
        if (!hasMore) {
            dueNs = nowNs + INTERVAL_NS;
            validUntilNs = isRequested ? nowNs + Math.min(INTERVAL_NS, VALIDITY_FACTOR * (nowNs - startedNs)) : nowNs;
            endPass();
        } else if (!isRequested) {
            dueNs = nowNs + TimeUnit.SECONDS.toNanos(unpacedLength) / bytesPerSecond;
        }
        unpacedLength = 0;
    }

    private void moveTo(long position) {
        cursor = new VerifyingJournalCursor(journal.fileCursor(position, end));
    }

    /**
     * Verifies the records of one step, and returns whether more follow. A damaged message in an intact record is
     * ignored, because the primary has the same damage and quarantines the message.
     */
    private boolean check() {
        try {
            while (!budget.isSpent() && budget.require(cursor.fetch())) {
                long start = cursor.position();
                VerifyingJournalCursor.StepResult found = cursor.next();
                budget.charge(cursor.position() - start);
                if (found == VerifyingJournalCursor.StepResult.END) {
                    return false;
                } else if (found == VerifyingJournalCursor.StepResult.DAMAGED_RECORD) {
                    damagedPosition = Math.max(damagedPosition, cursor.start());
                }
            }
        } catch (JournalFailedException unreadable) {
            damagedPosition = Math.max(damagedPosition, cursor.position());
            JournalSegment segment = journal.segment(cursor.position());
            moveTo(segment.basePosition() + segment.length());
        }
        return true;
    }

    public SiteProblem problem() {
        return damagedPosition < journal.oldestPosition()
                ? SiteProblem.NONE
                : SiteProblem.Kind.DAMAGED_JOURNAL.with(
                        "file=" + journal.segment(damagedPosition).file() + " position=" + damagedPosition);
    }
}
