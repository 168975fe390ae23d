package io.epona.broker.recovery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.CheckedCursor;
import io.epona.broker.store.CheckedCursor.Found;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.LogReferences;
import io.epona.broker.store.LogStart;
import io.epona.broker.store.MessageRecord;
import io.epona.broker.store.Recorded;
import io.epona.broker.transaction.LargeTransaction;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.timing.FlightRecording;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log short: drops its oldest segment when nothing in it is needed any more or, if the log has become long for
 * what is in it, after copying to its end what is. Works in steps that pass between two frames.
 *
 * <p>What is left must be enough to start from without a checkpoint. So of the segment that goes, messages are copied, and
 * what else it says is said again: which destinations and subscriptions exist, how far producers got, who may hold messages.
 */
public final class Reclaim implements EntryVisitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(Reclaim.class);

    /** The log may be this many times as long as what is needed of it, and a segment longer. */
    private static final int LENGTH_FACTOR = 2;

    /** What is said again may take this part of a segment; beyond that it counts as what is needed of the log... */
    private static final int FEW_WORDS = 64;

    /** ...and is said again less often, since the log may be so many segments longer. */
    private static final int SELDOM_SEGMENTS = 8;

    /** Copies as much as comes in, this many times, so that it catches up however much is still needed... */
    private static final int RATE_FACTOR = 2;

    /** ...within these bounds a step: the sync that takes what was copied along should not last noticeably longer. */
    private static final int MIN_STEP_LENGTH = 64 * 1024;

    private static final int MAX_STEP_LENGTH = 1024 * 1024;

    /** How much of the segment one step looks at. */
    private static final int WALK_LENGTH = 1024 * 1024;

    /** How many things that are no messages one step says again. */
    private static final int STATEMENT_LIMIT = 1_000;

    /** How much of what it copied may wait for the disk. */
    private static final int BACKLOG_LIMIT = 4 * MAX_STEP_LENGTH;

    /** How long to leave the disk alone that had no room. */
    private static final long ROOM_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long REPORT_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Journal journal;
    private final BrokerState state;
    private final List<Recorded> recorded;
    private final RetainedLog retained;
    private final LongSupplier nanoTime;
    private final EffectWriter effects;
    private final LogReferences references;
    /** Where the segment is damaged. */
    private final LongArrayList damaged = new LongArrayList();

    private final List<EntryChunk> foundChunks = new ArrayList<>();
    private final IntArrayList foundIndexes = new IntArrayList();
    private final IntArrayList targets = new IntArrayList();
    private final IntArrayList deliveryCounts = new IntArrayList();
    private final LongArrayList duesMs = new LongArrayList();

    private final RewrittenState rewritten = new RewrittenState();

    private CheckedCursor cursor;
    private ReclaimEvent event;
    private MessageQueue visited;
    private long segmentEnd;
    /** The end of the log when a segment was last dropped. */
    private long droppedPosition;

    private long seenAppended;
    private long seenLive;
    private boolean isSuspended;
    /** Whether all that is left in the segment is damaged messages. */
    private boolean isAwaitingQuarantine;

    private long reportedNs;
    /** Since when the disk has had no room for what has to be copied next, which is longer than a segment; 0: it has. */
    private long outOfRoomNs;

    /**
     * Begins after recovery.
     *
     * @param recorded all that the journal speaks of besides messages
     * @param retained what is not dropped although nobody needs it
     */
    public Reclaim(
            Journal journal, BrokerState state, List<Recorded> recorded, RetainedLog retained, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.retained = retained;
        this.journal = journal;
        this.state = state;
        this.recorded = recorded;
        effects = state.effects();
        references = state.stores().references();
        seenAppended = journal.appendPosition();
        seenLive = journal.liveLength();
    }

    /**
     * Does one step if there is something to do.
     *
     * @return whether another step should follow
     */
    public boolean step() {
        state.history().segments().markNewSegment(effects);
        if (isSuspended || isOutOfRoom() || journal.appendPosition() - journal.durablePosition() > BACKLOG_LIMIT) {
            return false;
        }
        int limit = stepLength();
        // A reader may have pinned the segment since its compaction began.
        if (cursor == null ? !begin() : retained.start() < segmentEnd) {
            return false;
        }
        try {
            long before = journal.appendPosition();
            boolean isDone = walk(before + limit) && sayAgain();
            if (event != null) {
                event.addCopied(journal.appendPosition() - before);
            }
            if (isDone) {
                drop();
            }
            seenAppended += journal.appendPosition() - before;
        } catch (JournalFailedException e) {
            // What cannot be read must not be dropped; it may be read again some day, and all else goes on.
            isSuspended = true;
            LOGGER.error("reclaim suspended, the log will grow: position={} cause={}", cursor.position(), e.toString());
        }
        return !isSuspended && !isAwaitingQuarantine && outOfRoomNs == 0 && (cursor != null || isNeeded());
    }

    private boolean isOutOfRoom() {
        if (outOfRoomNs != 0 && nanoTime.getAsLong() - outOfRoomNs >= ROOM_PAUSE_NS) {
            outOfRoomNs = 0;
        }
        return outOfRoomNs != 0;
    }

    /** Whether so much can be copied now. */
    private boolean hasRoomFor(long length) {
        if (!journal.hasRoomFor(length)) {
            // Never 0, which says that there is room.
            outOfRoomNs = nanoTime.getAsLong() | 1;
        }
        return outOfRoomNs == 0;
    }

    /** A multiple of what has come in and what has become free since the last step. */
    private int stepLength() {
        long incoming = journal.appendPosition() - seenAppended;
        long freed = Math.max(0, seenLive + incoming - journal.liveLength());
        seenAppended = journal.appendPosition();
        seenLive = journal.liveLength();
        return (int) Math.max(MIN_STEP_LENGTH, Math.min(MAX_STEP_LENGTH, RATE_FACTOR * (incoming + freed)));
    }

    private boolean isNeeded() {
        boolean hasOldSegment = journal.oldestEndPosition() != journal.oldestPosition()
                && journal.oldestEndPosition() <= journal.durablePosition();
        if (!hasOldSegment) {
            return false;
        }
        long retainedStart = retained.start();
        if (journal.oldestEndPosition() > retainedStart) {
            return false;
        }
        // To drop a segment, its destinations, consumers, producers and branches are written again. If these are many,
        // reclaim would make work for itself for ever, and with 50,000 queues more of it than their messages do.
        long saidLength = Math.max(recordedLength(), rewritten.length());
        boolean isMuch = saidLength > journal.segmentLength() / FEW_WORDS;
        long spareLength = (isMuch ? 1L + SELDOM_SEGMENTS : 1L) * journal.segmentLength();
        long lengthLimit = LENGTH_FACTOR * (journal.liveLength() + saidLength) + spareLength;
        return !isMuch && !journal.isOldestRetained() || retainedStart - journal.oldestPosition() > lengthLimit;
    }

    /** An estimate of the bytes that it takes to rewrite all state other than messages. */
    private long recordedLength() {
        long length = 0;
        for (int i = 0; i < recorded.size(); i++) {
            length += recorded.get(i).recordedLength();
        }
        return length;
    }

    private boolean begin() {
        // On a full disk the copies of the next segment need the room of the last one, which is free once its copies
        // are synced.
        if (!isNeeded() || journal.isFull() && journal.syncedPosition() < droppedPosition) {
            return false;
        }
        event = FlightRecording.isOn() ? ReclaimEvent.begun() : null;
        segmentEnd = journal.oldestEndPosition();
        long start = journal.isOldestRetained() ? journal.oldestPosition() : segmentEnd;
        cursor = new CheckedCursor(journal.cursor(start, segmentEnd));
        damaged.clear();
        return true;
    }

    /** @return whether nothing in the segment is needed any more */
    private boolean walk(long appendLimit) {
        long walkLimit = cursor.position() + WALK_LENGTH;
        isAwaitingQuarantine = false;
        while (journal.isOldestRetained()) {
            if (cursor.position() >= walkLimit || journal.appendPosition() >= appendLimit) {
                return false;
            }
            Found found = cursor.next();
            if (found == Found.END) {
                awaitQuarantine();
                return false;
            } else if (found.isDamage()) {
                damaged.addLong(cursor.start());
                state.stores().damage().report(cursor.start());
            } else if (found == Found.MESSAGE && !relocate(cursor.message())) {
                cursor = new CheckedCursor(journal.cursor(cursor.start(), segmentEnd));
                return false;
            }
            // Whatever else is still true is said again when the segment is dropped.
        }
        return true;
    }

    /** A damaged message that is in flight or uncommitted cannot be quarantined yet, so it is reported again and again. */
    private void awaitQuarantine() {
        if (damaged.isEmpty()) {
            throw new JournalFailedException("segment is needed for what was not found in it: end=" + segmentEnd);
        }
        isAwaitingQuarantine = true;
        if (reportedNs == 0 || nanoTime.getAsLong() - reportedNs >= REPORT_PAUSE_NS) {
            reportedNs = nanoTime.getAsLong();
            damaged.forEachOrderedLong(state.stores().damage()::report);
        }
    }

    /** @return false if there is no room to do so now */
    private boolean relocate(MessageRecord stored) {
        StoredMessage message = stored.stored();
        foundChunks.clear();
        foundIndexes.clear();
        targets.clear();
        deliveryCounts.clear();
        duesMs.clear();
        int priority = state.publisher().priorityOf(message);
        long number = stored.number();
        if (stored.transaction() != 0) {
            LargeTransaction open = state.large().find(stored.transaction());
            if (open != null) {
                boolean hasRoom = hasRoomFor(stored.length());
                if (hasRoom) {
                    state.large().relocate(open, stored, priority, cursor.start());
                }
                return hasRoom;
            }
            long shift = state.large().shift(stored.transaction());
            if (shift < 0) {
                return true;
            }
            number += shift;
        }
        List<MessageQueue> queues = state.publisher().queuesOf(message);
        for (int i = 0; i < queues.size(); i++) {
            visited = queues.get(i);
            visited.show(number, priority, this);
        }
        if (foundChunks.isEmpty()) {
            return true;
        } else if (!hasRoomFor(stored.length())) {
            return false;
        }
        // What only subscriptions without durability still have ends with them.
        boolean isSpilled = stored.isSpilled() || targets.isEmpty();
        long position = effects.messageRelocated(number, isSpilled, targets, deliveryCounts, duesMs, message);
        for (int i = 0; i < foundChunks.size(); i++) {
            EntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            references.release(chunk, index);
            chunk.relocate(index, position, foundChunks.size());
            references.retain(chunk, index);
        }
        return true;
    }

    @Override
    public void onEntry(EntryChunk chunk, int index) {
        if (chunk.position(index) == cursor.start()) {
            foundChunks.add(chunk);
            foundIndexes.addInt(index);
            if (visited.isDurable()) {
                targets.addInt(visited.number());
                deliveryCounts.addInt(chunk.deliveryCount(index));
                duesMs.addLong(chunk.dueMs(index));
            }
        }
    }

    /** @return whether everything has been said that only this segment says */
    private boolean sayAgain() {
        if (!hasRoomFor(recordedLength())) {
            return false;
        }
        long start = journal.appendPosition();
        boolean isDone = true;
        for (int i = 0; i < recorded.size() && isDone; i++) {
            isDone = recorded.get(i).recordAgain(segmentEnd, effects, STATEMENT_LIMIT);
        }
        rewritten.add(start, journal.appendPosition());
        return isDone;
    }

    private void drop() {
        effects.numbersGiven(
                state.publisher().lastNumber(), state.destinations().lastNumber());
        LogStart.write(journal, effects.format().active(), segmentEnd);
        journal.dropBefore(segmentEnd);
        recorded.forEach(part -> part.forgetBefore(segmentEnd));
        rewritten.forgetBefore(segmentEnd);
        droppedPosition = journal.appendPosition();
        cursor = null;
        if (event != null) {
            event.end(journal.logLength());
        }
    }
}
