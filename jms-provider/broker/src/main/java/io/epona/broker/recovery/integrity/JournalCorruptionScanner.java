package io.epona.broker.recovery.integrity;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.effect.VerifyingJournalCursor;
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
    /** The size that a cursor reads in one system call. */
    private static final int STEP_LENGTH = 256 * 1024;

    private final Journal journal;
    private final PendingCorruptionReports reports;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final long bytesPerSecond;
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
        boolean hasMore = check(start + Math.min(STEP_LENGTH, bytesPerSecond));
        long length = cursor.position() - start;
        reports.addScrubbed(length);
        if (hasMore) {
            loop.schedule(Math.max(1, TimeUnit.SECONDS.toMillis(length) / bytesPerSecond), this::step);
        } else {
            cursor = null;
            reports.onScrubComplete(clock.time());
            long tookMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startedNs);
            loop.schedule(Math.max(FIRST_DELAY_MS, INTERVAL_MS - tookMs), this::beginPass);
        }
    }

    /** Returns whether the pass continues after the limit. */
    private boolean check(long limit) {
        try {
            while (cursor.position() < limit) {
                VerifyingJournalCursor.StepResult found = cursor.next();
                if (found == VerifyingJournalCursor.StepResult.END) {
                    return false;
                } else if (found.isDamage()) {
                    reports.report(cursor.start());
                }
            }
        } catch (JournalFailedException e) {
            JournalSegment segment = journal.segment(cursor.position());
            LOGGER.error("scrubber skipped an unreadable file: file={} cause={}", segment.file(), e.toString(), e);
            reports.countDamagedRecord();
            moveTo(segment.basePosition() + segment.length());
        }
        return true;
    }
}
