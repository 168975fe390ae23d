package io.epona.broker.recovery.integrity;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.effect.VerifyingJournalCursor;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Verifies the whole log once a day at a limited rate, and reports any damage. Works in short steps, and keeps only a
 * timer and no buffer between passes. Event loop only.
 */
public final class JournalCorruptionScanner {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalCorruptionScanner.class);

    /** Lets clients resume first. */
    private static final long FIRST_DELAY_MS = 5_000;

    private static final long INTERVAL_MS = TimeUnit.DAYS.toMillis(1);

    private final Journal journal;
    private final PendingCorruptionReports reports;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final long bytesPerSecond;
    private final JournalReadBudget budget = new JournalReadBudget();
    /** The bytes verified since the last pause. */
    private long unpacedLength;

    private VerifyingJournalCursor cursor;
    private long end;
    private long startedNs;

    /** @param bytesPerSecond positive */
    public JournalCorruptionScanner(
            Journal journal,
            PendingCorruptionReports reports,
            BrokerEventLoop loop,
            EpochClock clock,
            long bytesPerSecond) {
        this.journal = journal;
        this.reports = reports;
        this.loop = loop;
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Schedules the first pass. Any thread. */
    public void begin() {
        loop.schedule(FIRST_DELAY_MS, this::beginPass);
    }

    private void beginPass() {
        startedNs = loop.nanoTime();
        end = journal.durablePosition();
        moveTo(journal.oldestPosition());
        step();
    }

    private void moveTo(long position) {
        cursor = new VerifyingJournalCursor(journal.fileCursor(position, end));
    }

    private void step() {
        if (cursor.position() < journal.oldestPosition()) {
            // Compaction has overtaken the scrubber, and has verified what it copied.
            moveTo(journal.oldestPosition());
        }
        long start = cursor.position();
        budget.refill((int) Math.min(JournalReadBudget.STEP_LENGTH, bytesPerSecond));
        boolean hasMore = check();
        reports.addScrubbed(cursor.position() - start);
        unpacedLength += cursor.position() - start;
        if (budget.isAwaitingRead()) {
            journal.reads().park(this::step);
        } else if (hasMore) {
            loop.schedule(Math.max(1, TimeUnit.SECONDS.toMillis(unpacedLength) / bytesPerSecond), this::step);
            unpacedLength = 0;
        } else {
            cursor = null;
            reports.onScrubComplete(clock.time());
            long tookMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startedNs);
            loop.schedule(Math.max(FIRST_DELAY_MS, INTERVAL_MS - tookMs), this::beginPass);
        }
    }

    /** Returns whether the pass continues after this step. */
    private boolean check() {
        try {
            while (!budget.isSpent() && budget.require(cursor.fetch())) {
                long start = cursor.position();
                VerifyingJournalCursor.StepResult found = cursor.next();
                budget.charge(cursor.position() - start);
                if (found == VerifyingJournalCursor.StepResult.END) {
                    return false;
                } else if (found.isDamage()) {
                    reports.report(cursor.start());
                }
            }
        } catch (JournalFailedException e) {
            JournalSegment segment = journal.segment(cursor.position());
            LOGGER.error("scrubber skipped an unreadable file: file={} cause={}", segment.file(), e.toString(), e);
            reports.countDamagedRecord(cursor.position());
            moveTo(segment.basePosition() + segment.length());
        }
        return true;
    }
}
