package io.epona.broker.history.retention;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.message.MessageAges;
import io.epona.broker.recovery.compaction.HistoryArchiver;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.HistoryRun;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import org.agrona.concurrent.EpochClock;

/**
 * Retention per destination. Retained messages stay in their original records for as long as the log is dense enough.
 * When compaction drops a segment, they are first packed into runs at the end of the log. Event loop only.
 */
public final class DestinationRetention implements HistoryArchiver {
    /** The bounds of the bytes that one step scans. */
    private static final int MIN_SCAN_LENGTH = 512 * 1024;

    private static final int MAX_SCAN_LENGTH = 16 * 1024 * 1024;

    /** Scans run at this multiple of the incoming rate, so that they catch up. */
    private static final int RATE_FACTOR = 3;

    /** The sizes are journaled at least every so many segments, which bounds the scan after a failover. */
    private static final int RECORD_INTERVAL_SEGMENTS = 4;

    private static final int RECORD_INTERVAL_FACTOR = 64;
    private static final int RECORD_STEP_LENGTH = 256 * 1024;

    /** How long the totals are reused; a millisecond longer for each so many destinations. */
    private static final long TOTALS_MS = 100;

    private static final int DESTINATIONS_PER_MS = 50;

    /** How long after an expiry an idle broker wakes up for it. */
    private static final long EXPIRY_DELAY_MS = 1_000;

    private final JournalEffectWriter effects;
    private final BrokerEventLoop loop;
    private final IndexedJournal indexedJournal;
    private final Journal journal;
    private final MessageHistoryMetadata history;
    private final HistoryArchive archive;
    private final EpochClock clock;
    private final MessageAges ages;
    private final RetentionPolicyTracker policies;
    private final RetainedSizeCounter counter;

    /** Null unless the oldest segment is being archived. */
    private SegmentArchivePass pass;

    /** Null if they must be recomputed. */
    private Totals totals;

    private long seenAppended;
    private int scanLength;
    private long recordedPosition;

    /** Null until history is due to expire. */
    private BrokerEventLoop.Timer expiryTimer;

    private long expiryMs = Long.MAX_VALUE;

    /** The sums over all destinations, as of a time, a start of the log and a progress of the counter. */
    private record Totals(long timeMs, long oldestEnd, long countedEnd, long length, boolean isOldestRetained) {}

    /** Created after recovery. */
    public DestinationRetention(
            DestinationRegistry registry,
            SentMessageRouter router,
            MessageNumberSequence numbers,
            MessageAges ages,
            MessageHistoryMetadata history,
            JournalEffectWriter effects,
            IndexedJournal indexedJournal,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.effects = effects;
        this.indexedJournal = indexedJournal;
        this.journal = indexedJournal.journal();
        this.history = history;
        this.archive = history.archive();
        this.clock = clock;
        this.ages = ages;
        this.loop = loop;
        policies = new RetentionPolicyTracker(registry, numbers, history);
        counter = new RetainedSizeCounter(history, numbers, indexedJournal, policies, loop);
        router.appender().setListener(counter::onAppended);
        seenAppended = journal.appendPosition();
    }

    /**
     * Called in each duty cycle, before compaction.
     *
     * @return whether another step should follow
     */
    public boolean step() {
        forgetDroppedPass();
        if (policies.update(pass == null ? 0 : pass.last())) {
            totals = null;
        }
        long incoming = journal.appendPosition() - seenAppended;
        seenAppended = journal.appendPosition();
        scanLength = (int) Math.max(MIN_SCAN_LENGTH, Math.min(MAX_SCAN_LENGTH, RATE_FACTOR * incoming));
        return counter.step(scanLength) | recordSizes();
    }

    /** Followers write no checkpoints, and a log that is all retained is not compacted. */
    private boolean recordSizes() {
        long interval = Math.max(
                (long) RECORD_INTERVAL_SEGMENTS * journal.segmentLength(),
                RECORD_INTERVAL_FACTOR * archive.recordedLength());
        if (archive.isEmpty() || journal.appendPosition() - recordedPosition < interval || journal.isFull()) {
            return false;
        }
        RewriteBudget budget = new RewriteBudget(effects, RECORD_STEP_LENGTH);
        archive.rewriteBefore(journal.appendPosition() - interval / 2, effects, budget);
        recordedPosition = budget.hasRefused() ? recordedPosition : journal.appendPosition();
        return budget.hasRefused() && !budget.isOutOfRoom();
    }

    @Override
    public boolean isInUse() {
        return !archive.isEmpty();
    }

    @Override
    public long countedPosition() {
        return counter.position();
    }

    @Override
    public long retainedLength() {
        return archive.isEmpty() ? 0 : totals().length();
    }

    @Override
    public boolean isOldestRetained() {
        return !archive.isEmpty() && totals().isOldestRetained();
    }

    @Override
    public boolean isHistoryInTheWay() {
        return new HistoryTruncator(journal, archive, ages).isHistoryInTheWay(retainedLength());
    }

    private Totals totals() {

        long nowMs = clock.time();
        if (totals == null
                || totals.oldestEnd() != journal.oldestEndPosition()
                || Math.abs(counter.position() - totals.countedEnd()) > journal.segmentLength() / 2
                || totals.countedEnd() < totals.oldestEnd()
                || Math.abs(nowMs - totals.timeMs())
                        >= TOTALS_MS + archive.all().size() / DESTINATIONS_PER_MS) {
            totals = computeTotals(nowMs);
        }
        return totals;
    }

    private Totals computeTotals(long nowMs) {
        long oldestEnd = journal.oldestEndPosition();
        long last = history.lastDroppedWith(oldestEnd);
        long length = 0;
        boolean isOldestRetained = false;
        long nextExpiryMs = Long.MAX_VALUE;
        for (RetainedDestination each : archive.all()) {
            policies.updateIfDeleted(each);
            long expired = each.expiredUpTo(nowMs, ages);
            length += each.retainedLengthAfter(expired);
            nextExpiryMs = Math.min(nextExpiryMs, each.sizes().nextExpiryMs(expired, each.retention()));
            isOldestRetained |= each.sizes().firstAfter(Math.max(expired, each.archivedUpTo())) <= last;
        }
        for (HistoryRun run : archive.runsBefore(oldestEnd)) {
            isOldestRetained = isOldestRetained
                    || run.last() > archive.find(run.destination()).expiredUpTo(nowMs, ages);
        }
        wakeAt(nextExpiryMs, nowMs);
        return new Totals(nowMs, oldestEnd, counter.position(), length, isOldestRetained);
    }

    /** History expires on an idle broker, too. */
    private void wakeAt(long timeMs, long nowMs) {
        if (timeMs != expiryMs) {
            expiryMs = timeMs;
            if (expiryTimer != null) {
                expiryTimer.cancel();
            }
            expiryTimer = timeMs == Long.MAX_VALUE
                    ? null
                    : loop.schedule(Math.max(0, timeMs - nowMs) + EXPIRY_DELAY_MS, loop::requestCycle);
        }
    }

    @Override
    public boolean archiveOldest(long appendLimit, long copiedLength, boolean isDiskFilling, Runnable onCold) {
        // One duty cycle may drop several segments, and each needs a pass of its own.
        forgetDroppedPass();
        if (pass == null && (archive.isEmpty() || !beginPass(isDiskFilling))) {
            return archive.isEmpty();
        }
        if (!stepPass(appendLimit, copiedLength)) {
            if (pass.isAwaitingRead()) {
                onCold.run();
            }
            return false;
        }
        // A large transaction that began in the segment may have been committed meanwhile.
        if (history.lastDroppedWith(pass.segmentEnd()) > pass.last()) {
            pass = null;
        }
        return pass != null;
    }

    /** A scan that has failed may have lost its place, so the next attempt is a new pass, as after a crash. */
    private boolean stepPass(long appendLimit, long copiedLength) {
        try {
            return pass.step(appendLimit, copiedLength, scanLength);
        } catch (JournalFailedException e) {
            pass = null;
            throw e;
        }
    }

    private void forgetDroppedPass() {
        if (pass != null && pass.segmentEnd() <= journal.oldestPosition()) {
            pass = null;
        }
    }

    /** @return false if the sizes, which decide what is kept, are not known yet */
    private boolean beginPass(boolean isDiskFilling) {
        long oldestEnd = journal.oldestEndPosition();
        long last = history.hasCommitOfUnknownEnd(oldestEnd) ? archive.countedUpTo() : 0;
        last = Math.max(last, history.lastDroppedWith(oldestEnd));
        if (archive.countedUpTo() < last) {
            return false;
        }
        totals = computeTotals(clock.time());
        new HistoryTruncator(journal, archive, ages).truncate(last, totals.timeMs(), totals.length(), isDiskFilling);
        pass = new SegmentArchivePass(history, effects, indexedJournal, policies, last);
        return true;
    }
}
