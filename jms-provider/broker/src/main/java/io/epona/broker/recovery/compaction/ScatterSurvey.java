package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.DestinationRegistry;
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
import org.agrona.concurrent.EpochClock;

/**
 * Finds the segments that are worth sorting, from the positions in the queues' entries. It examines each entry
 * of a <i>standing</i> backlog, one that will not be consumed soon, once. Event loop only.
 *
 * <p>A <i>run</i> is a series of a lane's messages that lie close enough to share a read. It is <i>scattered</i> if it
 * is short, and the next runs are near enough for the {@link SortBuffer} to join them.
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

    private final Journal journal;
    private final DestinationRegistry destinations;
    private final MessageHistoryMetadata history;
    private final EpochClock clock;
    private final long maxRunDistance;
    private final ArrayDeque<Backlog> unexamined = new ArrayDeque<>();

    /** The size of the scattered runs, by the base position of their segment. */
    private final TreeMap<Long, Long> segments = new TreeMap<>();

    /** By topic, the message count of its longest subscription. */
    private final Map<String, Long> longestCounts = new HashMap<>();

    private Map<MessageQueue, Backlog> backlogs = new HashMap<>();

    /** The bounds of the segment that had the last scattered run. */
    private long segmentStart;

    private long segmentEnd;
    private boolean isAnyDraining;

    private static final class Backlog {
        private final MessageQueue queue;
        private final Lane[] lanes = new Lane[MessageQueue.PRIORITIES];
        private long removedCount;
        private boolean isScattered;

        Backlog(MessageQueue queue) {
            this.queue = queue;
        }
    }

    /** How far a lane has been examined, and its current run. */
    private static final class Lane {
        private long number;
        private long runStart;
        private long runLength;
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
        longestCounts.clear();
        destinations.durableQueues().forEach(queue -> {
            if (queue.byteCount() >= journal.segmentLength() / MIN_BACKLOG_DIVISOR) {
                Backlog backlog = previous.get(queue);
                if (backlog != null
                        && (queue.removedCount() - backlog.removedCount) * SOON_MS / elapsedMs < queue.messageCount()) {
                    unexamined.add(backlog);
                } else {
                    isAnyDraining |= backlog != null;
                    backlog = new Backlog(queue);
                }
                backlog.removedCount = queue.removedCount();
                backlogs.put(queue, backlog);
                if (queue.fullName().isTopic()) {
                    longestCounts.merge(queue.fullName().destination(), queue.messageCount(), Math::max);
                }
            }
        });
        segments.headMap(hasScattered() ? journal.oldestPosition() : Long.MAX_VALUE)
                .clear();
        return unexamined.size() < backlogs.size();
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
            for (int priority = 0; priority < MessageQueue.PRIORITIES; priority++) {
                examine(unexamined.element(), priority, budget);
            }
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

    private void examine(Backlog backlog, int priority, QueueScanBudget budget) {
        budget.chargeEntry();
        Lane lane = backlog.lanes[priority] == null ? new Lane() : backlog.lanes[priority];
        QueueEntryChunk chunk = backlog.queue.chunkBeyond(priority, lane.number);
        while (chunk != null && !budget.isSpent()) {
            budget.chargeEntry();
            backlog.lanes[priority] = lane;
            if (!tryExamine(backlog, lane, chunk, budget)) {
                budget.awaitRead();
                return;
            }
            lane.number = chunk.lastNumber();
            chunk = backlog.queue.chunkAfter(priority, lane.number);
        }
    }

    /** Pages a chunk in only if it may be scattered. Returns false if a read has to end first. */
    private boolean tryExamine(Backlog backlog, Lane lane, QueueEntryChunk chunk, QueueScanBudget budget) {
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
        examineEntries(backlog, lane, chunk, budget);
        return true;
    }

    private void examineEntries(Backlog backlog, Lane lane, QueueEntryChunk chunk, QueueScanBudget budget) {
        long soonMs = clock.time() + SOON_MS;
        // Shared records are sorted with the longest subscription, which does little for a much shorter one.
        boolean isMinor = backlog.queue.messageCount()
                < longestCounts.getOrDefault(backlog.queue.fullName().destination(), 0L) / 2;
        chunk.forEachLive(index -> {
            budget.chargeEntry();
            long position = chunk.position(index);
            int shares = QueueEntryAttributes.shares(chunk.traits(index));
            if (isMinor && shares > 1
                    || chunk.number(index) <= lane.number
                    || position < 0
                    || chunk.isExpired(index, soonMs)) {
                return;
            }
            long distance = position - lane.runStart;
            if (distance < 0 || distance > MAX_SPAN_FACTOR * lane.runLength) {
                if (distance > 0
                        && distance <= maxRunDistance
                        && lane.runLength > 0
                        && lane.runLength < SHORT_RUN_LENGTH) {
                    backlog.isScattered = true;
                    add(position, lane.runLength / shares);
                }
                lane.runStart = position;
                lane.runLength = 0;
            }
            lane.runLength += chunk.length(index);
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
