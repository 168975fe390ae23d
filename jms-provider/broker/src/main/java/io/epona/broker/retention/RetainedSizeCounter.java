package io.epona.broker.retention;

import io.epona.broker.catchup.JournalMessageScanner;
import io.epona.broker.delivery.MessageNumberSequence;
import io.epona.broker.history.HistoryArchive;
import io.epona.broker.history.MessageHistoryMetadata;
import io.epona.broker.history.RetainedDestination;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.logging.AsyncLogger;

/**
 * Measures each destination's history by following the end of the log, mostly while that is still in memory. The same
 * scan continues after a restart or failover, and goes back when a destination with messages is given retention. Event
 * loop only.
 */
final class RetainedSizeCounter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(RetainedSizeCounter.class);

    /** The log is read once it has grown by this much, or by a fraction of a small segment. */
    private static final int BATCH_LENGTH = 256 * 1024;

    private static final int BATCHES_PER_SEGMENT = 4;

    /** How long less than a batch stays uncounted. */
    private static final long DELAY_MS = 1_000;

    private static final long RETRY_MS = 10_000;

    private final MessageHistoryMetadata history;
    private final MessageNumberSequence numbers;
    private final IndexedJournal log;
    private final Journal journal;
    private final HistoryArchive archive;
    private final RetentionPolicyTracker destinations;
    private final BrokerEventLoop loop;

    /** Holds no pin: compaction waits for {@link #position} instead. Null while nothing is retained. */
    private JournalMessageScanner scanner;

    private long countedUpTo;
    private boolean isDue;
    private boolean isScheduled;
    private boolean isPaused;

    RetainedSizeCounter(
            MessageHistoryMetadata history,
            MessageNumberSequence numbers,
            IndexedJournal log,
            RetentionPolicyTracker destinations,
            BrokerEventLoop loop) {
        this.history = history;
        this.numbers = numbers;
        this.log = log;
        this.journal = log.journal();
        this.archive = history.archive();
        this.destinations = destinations;
        this.loop = loop;
    }

    /** The position before which all messages are counted. */
    long position() {
        return scanner == null ? journal.appendPosition() : scanner.readPosition();
    }

    /** Makes the following steps count the whole log. */
    void request() {
        isDue = true;
    }

    /**
     * Counts some messages, if enough have been appended.
     *
     * @param length how many bytes of the log may be read
     * @return whether another step should follow
     */
    boolean step(int length) {
        if (archive.isEmpty()) {
            scanner = null;
            return false;
        } else if (isPaused) {
            return false;
        }
        // Compaction may drop the start of a large transaction that is counted, while the scan is still in it.
        boolean isDropped = scanner != null && (position() < journal.oldestPosition() || scanner.isLost());
        if (scanner == null || isDropped || countedUpTo != archive.countedUpTo()) {
            open(archive.countedUpTo());
        }
        long behind = journal.appendPosition() - position();
        isDue |= behind >= Math.min(BATCH_LENGTH, journal.segmentLength() / BATCHES_PER_SEGMENT)
                || behind > 0 && position() < journal.oldestEndPosition();
        if (isDue) {
            count(length);
        } else if (behind > 0 && !isScheduled && numbers.last() > countedUpTo) {
            // Not for any record: a leader that wakes up writes one to confirm its leadership.
            isScheduled = true;
            loop.schedule(DELAY_MS, () -> {
                isScheduled = false;
                isDue = true;
                loop.requestCycle();
            });
        }
        return isDue;
    }

    private void open(long after) {
        scanner = JournalMessageScanner.ofAllAppended(log, history, after);
        scanner.close();
        countedUpTo = after;
        isDue = true;
    }

    private void count(int length) {
        try {
            boolean reachesEnd = scanner.extend(length);
            scanner.refill(length);
            while (scanner.next(Long.MAX_VALUE)) {
                RetainedDestination destination = destinations.destinationOf(scanner.message(), scanner.found());
                if (destination != null) {
                    destination.count(scanner.found(), scanner.message().length(), journal.segmentLength());
                }
            }
            isDue = !(reachesEnd && scanner.isAtEnd());
            countedUpTo = Math.max(countedUpTo, isDue ? scanner.number() : numbers.last());
        } catch (JournalFailedException e) {
            // The scan has reported and skipped any damage.
            if (!e.isDamage()) {
                pause(e);
            }
        } finally {
            scanner.close();
        }
        archive.setCountedUpTo(countedUpTo);
    }

    /** A segment that cannot be read may become readable again, and must not be dropped uncounted. */
    private void pause(JournalFailedException e) {
        LOGGER.error("retained messages cannot be counted, the log will grow: cause={}", e.getMessage());
        isPaused = true;
        loop.schedule(RETRY_MS, () -> {
            isPaused = false;
            scanner = null;
            loop.requestCycle();
        });
    }
}
