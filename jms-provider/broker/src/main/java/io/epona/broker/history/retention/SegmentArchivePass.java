package io.epona.broker.history.retention;

import io.epona.broker.history.search.JournalMessageScanner;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.HistoryRun;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.HistoryRunEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.logging.AsyncLogger;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Saves what one segment holds of the retained history, in short steps: copies its runs to the end of the log, and
 * packs its original messages into new ones. Every run is complete in itself, so after a crash the next pass continues
 * after each destination's last one. Event loop only.
 */
final class SegmentArchivePass {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SegmentArchivePass.class);

    /** When so many messages wait for their runs to fill, all runs are written. */
    private static final int PENDING_LIMIT = 256 * 1024;

    private final Journal journal;
    private final DiskReserve reserve;
    private final HistoryArchive archive;
    private final RetentionPolicyTracker policies;
    private final HistoryRunWriter writer;
    private final JournalReadBudget budget = new JournalReadBudget();
    private final long segmentEnd;
    private final long last;
    private final Map<RetainedDestination, PendingRun> pending = new LinkedHashMap<>();

    /** Null if nothing is left to scan. Holds no pin between steps, which would stop the compaction that it serves. */
    private JournalMessageScanner scanner;

    /** The run that takes no more messages, and is written next; null if there is none. */
    private PendingRun closed;

    private int pendingCount;
    private boolean isFlushing;

    /** The messages for a destination's next run, as pairs of number and position. */
    private static final class PendingRun {
        private final LongArrayList messages = new LongArrayList();
        private final RetainedDestination destination;
        private long length;

        PendingRun(RetainedDestination destination) {
            this.destination = destination;
        }
    }

    /** @param last the messages up to this number cannot be read from the log once the oldest segment is dropped */
    SegmentArchivePass(
            MessageHistoryMetadata history,
            JournalEffectWriter effects,
            IndexedJournal indexedJournal,
            RetentionPolicyTracker policies,
            long last) {
        this.journal = indexedJournal.journal();
        this.reserve = effects.reserve();
        this.archive = history.archive();
        this.policies = policies;
        this.writer = new HistoryRunWriter(history, effects, journal);
        this.segmentEnd = journal.oldestEndPosition();
        this.last = last;
        long first = Long.MAX_VALUE;
        for (RetainedDestination each : archive.all()) {
            first = Math.min(first, each.sizes().firstAfter(each.archivedUpTo()));
        }
        if (first <= last) {
            scanner = new JournalMessageScanner(indexedJournal, history, first - 1, null);
            scanner.close();
        }
    }

    long segmentEnd() {
        return segmentEnd;
    }

    long last() {
        return last;
    }

    /**
     * Performs one step.
     *
     * @param scanLength how many bytes of the log may be scanned
     * @return whether the pass is complete
     */
    boolean step(long appendLimit, long copiedLength, int scanLength) {
        writer.setCopiedLength(copiedLength);
        budget.refill(scanLength);
        while (!budget.isSpent() && mayAppend(appendLimit)) {
            Iterator<HistoryRun> runs = archive.runsBefore(segmentEnd).iterator();
            if (runs.hasNext()) {
                relocateFirst(runs);
            } else if (closed != null) {
                writeClosed();
            } else if (!pending.isEmpty() && (isFlushing || scanner == null)) {
                close(pending.keySet().iterator().next());
            } else if (scanner == null) {
                return true;
            } else {
                scan(appendLimit);
            }
        }
        return false;
    }

    /** Whether the last step has stopped for a read. */
    boolean isAwaitingRead() {
        return budget.isAwaitingRead();
    }

    private void relocateFirst(Iterator<HistoryRun> runs) {
        boolean isReadingAhead = !budget.require(writer.relocate(runs.next()));
        for (long length = 0; isReadingAhead && runs.hasNext() && length < HistoryRunEncoder.MAX_LENGTH; ) {
            HistoryRun run = runs.next();
            isReadingAhead = journal.reads().readAhead(run.position(), run.length());
            length += run.length();
        }
    }

    /** A run that has no room is dropped, which takes a record too. */
    private boolean mayAppend(long appendLimit) {
        return journal.appendPosition() < appendLimit && (reserve.admit(DiskUse.COPY, 1, 0) || !hasRunToWrite());
    }

    private boolean hasRunToWrite() {
        return closed != null
                || !pending.isEmpty()
                || archive.runsBefore(segmentEnd).iterator().hasNext();
    }

    private void scan(long appendLimit) {
        isFlushing = false;
        try {
            while (closed == null && !isFlushing && mayAppend(appendLimit) && nextMessage()) {
                RetainedDestination destination = policies.destinationOf(scanner.message(), scanner.found());
                if (destination != null && scanner.found() > destination.archivedUpTo()) {
                    add(
                            destination,
                            scanner.found(),
                            scanner.position(),
                            scanner.message().length());
                }
            }
        } finally {
            scanner.close();
        }
        scanner = scanner.isAtEnd() ? null : scanner;
    }

    private boolean nextMessage() {
        try {
            return scanner.next(last, budget);
        } catch (JournalFailedException e) {
            if (!e.isDamage()) {
                throw e;
            }
            LOGGER.error("a damaged record is left out of the retained history: cause={}", e.getMessage());
            return false;
        }
    }

    private void add(RetainedDestination destination, long number, long position, int messageLength) {
        int length = messageLength + HistoryRunEncoder.MESSAGE_OVERHEAD;
        PendingRun run = pending.get(destination);
        if (run != null && run.length + length > writer.runLength()) {
            close(destination);
        }
        run = pending.computeIfAbsent(destination, PendingRun::new);
        run.messages.addLong(number);
        run.messages.addLong(position);
        run.length += length;
        isFlushing = ++pendingCount >= PENDING_LIMIT;
    }

    private void close(RetainedDestination destination) {
        closed = pending.remove(destination);
        pendingCount -= closed.messages.size() / 2;
    }

    private void writeClosed() {
        int averageLength = (int) (closed.length / (closed.messages.size() / 2));
        if (budget.require(writer.append(closed.destination, closed.messages, averageLength))) {
            closed = null;
        }
    }
}
