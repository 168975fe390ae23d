package io.epona.broker.site;

import io.epona.broker.storage.effect.VerifyingJournalCursor.StepResult;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.scrub.ScrubPass;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.job.JobRetry;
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
    private final JobRetry retry;
    private final JournalReadBudget budget = new JournalReadBudget();
    /** The bytes verified since the last pause. */
    private long unpacedLength;

    private long bytesPerSecond;
    private boolean isEnabled;

    /** Null between passes. */
    private ScrubPass pass;

    /** Why the last pass has not verified everything; empty if it has. */
    private String readError = "";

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
        retry = journal.jobs().newRetry("standby scrub");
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
            pass = null;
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
        pass = null;
        readError = "";
        retry.onSuccess();
    }

    void tick() {
        boolean isScheduled = bytesPerSecond > 0 || retry.isFailing();
        if (!isEnabled || !isRequested && (!isScheduled || nanoTime.getAsLong() - dueNs < 0)) {
            return;
        }
        if (pass == null) {
            startedNs = nanoTime.getAsLong();
            pass = new ScrubPass(journal, this::onDamage);
        }
        budget.refill(isRequested || bytesPerSecond == 0 ? STEP_LENGTH : (int) Math.min(STEP_LENGTH, bytesPerSecond));
        unpacedLength += pass.step(budget);
        if (budget.isAwaitingRead()) {
            siteJournal.tickAfterRead();
            return;
        }
        long nowNs = nanoTime.getAsLong();
        if (pass.isAtEnd() && pass.failure().isPresent()) {
            retryLater(pass.failure().get(), nowNs);
        } else if (pass.isAtEnd()) {
            dueNs = nowNs + INTERVAL_NS;
            validUntilNs = isRequested ? nowNs + Math.min(INTERVAL_NS, VALIDITY_FACTOR * (nowNs - startedNs)) : nowNs;
            endPass();
        } else if (!isRequested && bytesPerSecond > 0) {
            dueNs = nowNs + TimeUnit.SECONDS.toNanos(unpacedLength) / bytesPerSecond;
        }
        unpacedLength = 0;
    }

    private void retryLater(JournalFailedException failure, long nowNs) {
        dueNs = nowNs + TimeUnit.MILLISECONDS.toNanos(retry.onFailure(failure));
        readError = failure.getMessage();
        isRequested = false;
        pass.retry();
        pass = nowNs - startedNs < INTERVAL_NS ? pass : null;
    }

    /** A damaged message in an intact record is ignored: the primary has the same damage, and quarantines it. */
    private void onDamage(StepResult kind, long position) {
        if (kind == StepResult.DAMAGED_RECORD) {
            damagedPosition = Math.max(damagedPosition, position);
        }
    }

    /** Like {@link #problem}, and also if the last pass could not read a part of the journal, however briefly. */
    public SiteProblem outcome() {
        return problem().or(readError.isEmpty() ? SiteProblem.NONE : SiteProblem.Kind.FAILING_JOB.with(readError));
    }

    SiteProblem problem() {
        return damagedPosition < journal.oldestPosition()
                ? SiteProblem.NONE
                : SiteProblem.Kind.DAMAGED_JOURNAL.with(
                        "file=" + journal.segment(damagedPosition).file() + " position=" + damagedPosition);
    }
}
