package io.epona.broker.history.retention;

import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.history.search.JournalMessageScanner;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.job.JobRetry;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * Measures each destination's history. Messages are noted as they are appended, and counted at the end of the duty
 * cycle, when the retention of new destinations is known. Event loop only.
 *
 * <p>The log is scanned only for messages that were not noted: those since the last journaled sizes after a restart or
 * failover, those that a destination had before it was given retention, and those of an exceptionally long duty cycle.
 */
final class RetainedSizeCounter {
    /** How many messages are noted between two steps. */
    static final int NOTED_LIMIT = 64 * 1024;

    private static final int VALUES_PER_MESSAGE = 3;
    private static final long NOT_NOTING = Long.MAX_VALUE;

    /** How long after new messages an idle broker runs a duty cycle, in which compaction sees the new sizes. */
    private static final long WAKE_MS = 1_000;

    private final MessageHistoryMetadata history;
    private final MessageNumberSequence numbers;
    private final IndexedJournal indexedJournal;
    private final Journal journal;
    private final HistoryArchive archive;
    private final RetentionPolicyTracker policies;
    private final BrokerEventLoop loop;
    private final JournalReadBudget budget = new JournalReadBudget();
    private final Runnable requestCycle;
    private final JobRetry retry;

    /** The destination, number and length of each message that was appended since the last step. */
    private final LongArrayList noted = new LongArrayList();

    /** All messages with higher numbers are in {@link #noted}. */
    private long notedAfter = NOT_NOTING;

    /** Holds no pin: compaction waits for {@link #position} instead. Null unless a scan is in progress. */
    private JournalMessageScanner scanner;

    private long scannedUpTo;
    private boolean hasScanFailed;
    private boolean isWakeScheduled;

    RetainedSizeCounter(
            MessageHistoryMetadata history,
            MessageNumberSequence numbers,
            IndexedJournal indexedJournal,
            RetentionPolicyTracker policies,
            BrokerEventLoop loop) {
        this.history = history;
        this.numbers = numbers;
        this.indexedJournal = indexedJournal;
        this.journal = indexedJournal.journal();
        this.archive = history.archive();
        this.policies = policies;
        this.loop = loop;
        this.requestCycle = loop::requestCycle;
        this.retry = journal.jobs().newRetry("retention");
    }

    /** The position before which all messages are counted. */
    long position() {
        return scanner == null ? journal.appendPosition() : scanner.readPosition();
    }

    /** See {@link io.epona.broker.destination.delivery.AppendListener}. */
    void onAppended(int destination, long number, int length) {
        if (noted.size() == NOTED_LIMIT * VALUES_PER_MESSAGE) {
            notedAfter = NOT_NOTING;
        } else if (notedAfter != NOT_NOTING) {
            noted.addLong(destination);
            noted.addLong(number);
            noted.addLong(length);
        }
    }

    /**
     * Counts the new messages, or continues the scan for earlier ones.
     *
     * @param length how many bytes of the log may be read
     * @return whether another step should follow
     */
    boolean step(int length) {
        if (archive.isEmpty()) {
            scanner = null;
        } else if (archive.countedUpTo() >= notedAfter) {
            scanner = null;
            countNoted();
        } else if (!retry.isPaused()) {
            scan(length);
        }
        if (scanner == null) {
            retry.onSuccess();
        }
        noted.clear();
        notedAfter = archive.isEmpty() ? NOT_NOTING : numbers.last();
        return scanner != null && !retry.isPaused() && !budget.isAwaitingRead();
    }

    private void countNoted() {
        for (int i = 0; i < noted.size(); i += VALUES_PER_MESSAGE) {
            RetainedDestination destination = archive.find((int) noted.getLong(i));
            if (destination != null) {
                destination.count(noted.getLong(i + 1), (int) noted.getLong(i + 2), journal.segmentLength());
                wakeLater();
            }
        }
        archive.setCountedUpTo(Math.max(archive.countedUpTo(), numbers.last()));
    }

    private void wakeLater() {
        if (!isWakeScheduled) {
            isWakeScheduled = true;
            loop.schedule(WAKE_MS, () -> {
                isWakeScheduled = false;
                loop.requestCycle();
            });
        }
    }

    private void scan(int length) {
        // Compaction may drop the start of a large transaction that is counted, while the scan is still in it.
        boolean isDropped = scanner != null && (position() < journal.oldestPosition() || scanner.isLost());
        if (scanner == null || hasScanFailed || isDropped || scannedUpTo != archive.countedUpTo()) {
            hasScanFailed = false;
            scannedUpTo = archive.countedUpTo();
            scanner = new JournalMessageScanner(indexedJournal, history, scannedUpTo, null);
        }
        boolean isComplete = false;
        try {
            boolean reachesEnd = scanner.extend(length);
            budget.refill(length);
            while (scanner.next(Long.MAX_VALUE, budget)) {
                RetainedDestination destination = policies.destinationOf(scanner.message(), scanner.found());
                if (destination != null) {
                    destination.count(
                            scanner.found(), scanner.message().stored().size(), journal.segmentLength());
                    wakeLater();
                }
            }
            if (budget.isAwaitingRead()) {
                journal.reads().park(requestCycle);
            }
            isComplete = reachesEnd && scanner.isAtEnd();
            scannedUpTo = Math.max(scannedUpTo, isComplete ? numbers.last() : scanner.number());
        } catch (JournalFailedException e) {
            // The scan has reported and skipped any damage. One that has returned from a commit to the dropped start of
            // its transaction is replaced in the next step.
            if (!e.isDamage() && !scanner.isLost()) {
                // The scanner stays during the pause, since its position keeps the segment from being dropped
                // uncounted.
                hasScanFailed = true;
                retry.pauseAfter(e, loop::schedule);
            }
        } finally {
            scanner.close();
        }
        archive.setCountedUpTo(scannedUpTo);
        scanner = isComplete ? null : scanner;
    }
}
