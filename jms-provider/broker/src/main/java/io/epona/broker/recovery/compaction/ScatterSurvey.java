package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.concurrent.EpochClock;

/**
 * Finds the segments that are worth sorting, from the positions in the queues' entries. It examines each entry
 * of a <i>standing</i> backlog, one that will not be consumed soon, once. Event loop only.
 *
 * <p>A <i>run</i> is a series of a queue's messages that lie close enough to share a read. It is <i>scattered</i> if it
 * is short, and the next runs are near enough for the {@link SortBuffer} to join them.
 *
 * <p>Sorting moves whole records, and a batch record may mix priorities, or the messages of several selectors. So the
 * survey judges a queue by the priority that has most of its bytes, and leaves out subscriptions with a selector.
 */
final class ScatterSurvey {
    /** Messages are left alone if they expire within this time, or if their queue drains within it. */
    private static final long SOON_MS = 60_000;

    /** A run spans at most this multiple of its messages' size. */
    private static final int MAX_SPAN_FACTOR = 4;

    private static final int SHORT_RUN_LENGTH = 32 * 1024;
    private static final int MIN_JOINED_RUNS = 8;

    /** A segment is read only if at least this fraction of it is scattered. */
    private static final int MIN_SHARE_DIVISOR = 32;

    /** As fractions of a segment: the smallest backlog that is watched, and the least total that is sorted. */
    private static final int MIN_BACKLOG_DIVISOR = 1024;

    private static final int MIN_TOTAL_DIVISOR = 4;

    private static final int MIXED = -1;

    private final Journal journal;
    private final DestinationRegistry destinations;
    private final MessageHistoryMetadata history;
    private final EpochClock clock;
    private final long maxRunDistance;
    private final ArrayDeque<Backlog> unexamined = new ArrayDeque<>();

    /** The size of the scattered runs, by the base position of their segment. */
    private final TreeMap<Long, Long> segments = new TreeMap<>();

    private Map<MessageQueue, Backlog> backlogs = new HashMap<>();

    /** The bounds of the segment that had the last scattered run. */
    private long segmentStart;

    private long segmentEnd;
    private boolean isAnyDraining;

    private static final class Backlog {
        private final MessageQueue queue;
        private long removedCount;
        private int priority;
        private boolean isScattered;

        // The last message that was examined, and the current run
        private long number;
        private long runStart;
        private long runLength;

        Backlog(MessageQueue queue) {
            this.queue = queue;
        }
    }

    ScatterSurvey(Journal journal, BrokerState state, EpochClock clock, int bufferCapacity) {
        this.journal = journal;
        this.clock = clock;
        destinations = state.destinations();
        history = state.history();
        maxRunDistance = Math.min(bufferCapacity, journal.segmentLength()) / MIN_JOINED_RUNS;
    }

    /** Whether the log has enough live data to be worth a survey. */
    boolean isWorthwhile() {
        return journal.liveLength() >= minTotalLength();
    }

    private long minTotalLength() {
        return journal.segmentLength() / MIN_TOTAL_DIVISOR;
    }

    /**
     * Decides which backlogs stand, from what was consumed since the last review.
     *
     * @return whether another review may decide otherwise even if nothing changes
     */
    boolean review(long elapsedMs) {
        Map<MessageQueue, Backlog> previous = backlogs;
        backlogs = new HashMap<>();
        unexamined.clear();
        isAnyDraining = false;
        destinations.durableQueues().forEach(queue -> {
            if (!queue.fullName().isTopic()) {
                watch(queue, previous.get(queue), elapsedMs);
            }
        });
        for (DurableSubscription subscription : destinations.subscriptions()) {
            if (subscription.definition().selector() == null) {
                watch(subscription.queue(), previous.get(subscription.queue()), elapsedMs);
            }
        }
        segments.headMap(hasScattered() ? journal.oldestPosition() : Long.MAX_VALUE)
                .clear();
        return unexamined.size() < backlogs.size();
    }

    /** @param known null if the last review has not watched the queue */
    private void watch(MessageQueue queue, Backlog known, long elapsedMs) {
        if (queue.byteCount() < journal.segmentLength() / MIN_BACKLOG_DIVISOR) {
            return;
        }
        Backlog backlog = known;
        if (known != null
                && (queue.entries().removedCount() - known.removedCount) * SOON_MS / elapsedMs < queue.messageCount()) {
            known.priority = mainPriority(queue);
            unexamined.add(known);
        } else {
            isAnyDraining |= known != null;
            backlog = new Backlog(queue);
        }
        backlog.removedCount = queue.entries().removedCount();
        backlogs.put(queue, backlog);
    }

    /** Whether the last review found a backlog that is being drained, whose consumers may need the disk for reads. */
    boolean isAnyDraining() {
        return isAnyDraining;
    }

    boolean hasScattered() {
        return backlogs.values().stream().anyMatch(backlog -> backlog.isScattered);
    }

    /** Whether a queue, which may be null, has a standing backlog with scattered runs. */
    boolean isScattered(MessageQueue queue) {
        Backlog backlog = backlogs.get(queue);
        return backlog != null && backlog.isScattered;
    }

    /** Called when the segments that {@link #step} returned have been sorted. */
    void onSorted() {
        backlogs.values().forEach(backlog -> backlog.isScattered = false);
    }

    boolean isStepDue() {
        return !unexamined.isEmpty();
    }

    /** Examines some entries. After the last ones, returns the segments to sort, oldest first, if they are enough. */
    List<Long> step(QueueScanBudget budget) {
        while (isStepDue()) {
            examine(unexamined.element(), budget);
            if (budget.isSpent()) {
                return List.of();
            }
            unexamined.remove();
        }
        List<Long> dense = segments.keySet().stream()
                .filter(base -> segments.get(base) >= journal.segmentLength() / MIN_SHARE_DIVISOR)
                .toList();
        if (dense.stream().mapToLong(segments::get).sum() < minTotalLength()) {
            return List.of();
        }
        dense.forEach(segments::remove);
        return dense;
    }

    private void examine(Backlog backlog, QueueScanBudget budget) {
        budget.chargeEntry();
        int priority = backlog.priority;
        QueueEntryChunk chunk =
                priority == MIXED ? null : backlog.queue.entries().chunkBeyond(priority, backlog.number);
        while (chunk != null && !budget.isSpent()) {
            budget.chargeEntry();
            if (!tryExamine(backlog, chunk, budget)) {
                budget.awaitRead();
                return;
            }
            backlog.number = chunk.lastNumber();
            chunk = backlog.queue.entries().chunkAfter(priority, backlog.number);
        }
    }

    /** The priority that has at least half of a queue's bytes, or {@link #MIXED}. */
    private static int mainPriority(MessageQueue queue) {
        long[] lengths = new long[MessageQueue.PRIORITIES];
        queue.entries().forEachChunk(chunk -> lengths[chunk.priority()] += chunk.retainedBytes());
        long total = LongStream.of(lengths).sum();
        return IntStream.range(0, lengths.length)
                .filter(priority -> 2 * lengths[priority] >= total)
                .findFirst()
                .orElse(MIXED);
    }

    /** Pages a chunk in only if it may be scattered. Returns false if a read has to end first. */
    private boolean tryExamine(Backlog backlog, QueueEntryChunk chunk, QueueScanBudget budget) {
        if (chunk.liveCount() == 0
                || chunk.highestPosition() - chunk.lowestPosition() <= MAX_SPAN_FACTOR * chunk.retainedBytes()) {
            return true;
        } else if (!history.segments().fetch(chunk.lowestPosition())) {
            return false;
        } else if (chunk.lastNumber() <= history.segments().before(chunk.lowestPosition())) {
            // Messages that are older than their segment are copies, which are not sorted again.
            return true;
        } else if (!chunk.fetch()) {
            return false;
        }
        examineEntries(backlog, chunk, budget);
        return true;
    }

    private void examineEntries(Backlog backlog, QueueEntryChunk chunk, QueueScanBudget budget) {
        long soonMs = clock.time() + SOON_MS;
        chunk.forEachLive(index -> {
            budget.chargeEntry();
            long position = chunk.position(index);
            if (chunk.number(index) <= backlog.number || position < 0) {
                return;
            }
            long distance = position - backlog.runStart;
            if (distance < 0 || distance > MAX_SPAN_FACTOR * backlog.runLength) {
                // A message that expires soon is no reason to sort. It is no gap either, since it would be copied too.
                if (distance > 0
                        && distance <= maxRunDistance
                        && backlog.runLength > 0
                        && backlog.runLength < SHORT_RUN_LENGTH
                        && !chunk.isExpired(index, soonMs)) {
                    backlog.isScattered = true;
                    add(position, backlog.runLength / QueueEntryAttributes.shares(chunk.traits(index)));
                }
                backlog.runStart = position;
                backlog.runLength = 0;
            }
            backlog.runLength += chunk.length(index);
        });
    }

    private void add(long position, long length) {
        if (position < segmentStart || position >= segmentEnd) {
            JournalSegment segment = journal.segment(position);
            segmentStart = segment.basePosition();
            segmentEnd = segmentStart + segment.length();
        }
        segments.merge(segmentStart, length, Long::sum);
    }
}
