package io.epona.broker.recovery.integrity;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.scrub.ScrubPass;
import io.epona.journal.Journal;
import io.epona.journal.job.JobRetry;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Verifies the whole log once a day at a limited rate, and reports any damage. Works in short steps, and keeps only a
 * timer and no buffer between passes. Event loop only.
 */
public final class JournalCorruptionScanner {

    /** Lets clients resume first. */
    private static final long FIRST_DELAY_MS = 5_000;

    private static final long INTERVAL_MS = TimeUnit.DAYS.toMillis(1);

    private final Journal journal;
    private final PendingCorruptionReports reports;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final long bytesPerSecond;
    private final JobRetry retry;
    private final JournalReadBudget budget = new JournalReadBudget();
    /** The bytes verified since the last pause. */
    private long unpacedLength;

    /** Null between passes. */
    private ScrubPass pass;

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
        retry = journal.jobs().newRetry("scrub");
    }

    /** Schedules the first pass. Any thread. */
    public void begin() {
        loop.schedule(FIRST_DELAY_MS, this::beginPass);
    }

    private void beginPass() {
        startedNs = loop.nanoTime();
        pass = new ScrubPass(journal, (_, position) -> reports.report(position));
        step();
    }

    private void step() {
        budget.refill((int) Math.min(JournalReadBudget.STEP_LENGTH, bytesPerSecond));
        long length = pass.step(budget);
        reports.addScrubbed(length);
        unpacedLength += length;
        if (budget.isAwaitingRead()) {
            journal.reads().park(this::step);
        } else if (!pass.isAtEnd()) {
            loop.schedule(Math.max(1, TimeUnit.SECONDS.toMillis(unpacedLength) / bytesPerSecond), this::step);
            unpacedLength = 0;
        } else {
            endPass();
        }
    }

    private void endPass() {
        long untilNextMs = INTERVAL_MS - TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startedNs);
        if (pass.failure().isPresent()) {
            long pauseMs = retry.onFailure(pass.failure().get());
            pass.retry();
            loop.schedule(pauseMs, untilNextMs > 0 ? this::step : this::beginPass);
        } else {
            pass = null;
            retry.onSuccess();
            reports.onScrubComplete(clock.time());
            loop.schedule(Math.max(FIRST_DELAY_MS, untilNextMs), this::beginPass);
        }
    }
}
