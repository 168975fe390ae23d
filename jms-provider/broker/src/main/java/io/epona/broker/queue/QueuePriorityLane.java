package io.epona.broker.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The messages of one priority in one queue, ordered by number. A cursor marks the first message that was never
 * delivered. Requeued messages wait in a heap and are delivered first, in number order, so nothing is scanned twice.
 */
final class QueuePriorityLane {
    /** A chunk with this many entries, all removed, is dropped even if not full, so an empty lane stays small. */
    private static final int SPENT_COUNT = 64;

    /** How many entries are scanned for the oldest message that is not delayed. */
    private static final int OLDEST_LIMIT = 1024;

    private final List<QueueEntryChunk> chunks = new ArrayList<>(1);
    /** The last chunk, or null if there are none. */
    private QueueEntryChunk last;

    /** Numbers of requeued messages; null until the first one. */
    private LongHeap returned;

    /** The cursor. The chunk is null while the cursor is past the last chunk. */
    private QueueEntryChunk cursorChunk;

    private int cursorIndex;
    private QueueEntryChunk foundChunk;
    private int foundIndex;
    private boolean isHidden;
    private Object owner;
    private QueueChunkDeadlineHeap deadlines;
    /** Null if no message of the queue has ever had a group. */
    private MessageGroupEntryListener groups;
    /** Grouped messages that the cursor has skipped; null until the first one. */
    private BusyGroupSkippedMessages skipped;
    /** Notified of changes to entries up to {@link #observedNumber}; null while that is 0. */
    private QueueEntryObserver observer;

    private long observedNumber;

    /** @param owner the lane's queue, as returned by {@link MessageQueue#of} */
    QueuePriorityLane(Object owner, QueueChunkDeadlineHeap deadlines) {
        moveTo(owner, deadlines);
    }

    /** The last chunk, or null if there are none. */
    QueueEntryChunk last() {
        return last;
    }

    Object owner() {
        return owner;
    }

    /** Transfers the lane to another queue during recovery. */
    void moveTo(Object newOwner, QueueChunkDeadlineHeap newDeadlines) {
        owner = newOwner;
        deadlines = newDeadlines;
    }

    void setGroups(MessageGroupEntryListener newGroups) {
        groups = newGroups;
    }

    void observe(QueueEntryObserver newObserver, long lastNumber) {
        observer = newObserver;
        observedNumber = lastNumber;
    }

    long observedNumber() {
        return observedNumber;
    }

    /** See {@link MessageGroupEntryListener#hold}. */
    void hold(QueueEntryChunk chunk, int index) {
        if (groups != null) {
            groups.hold(chunk, index);
        }
    }

    /** See {@link MessageGroupEntryListener#resume}. */
    void resume(QueueEntryChunk chunk, int index, Object session) {
        if (groups != null) {
            groups.resume(chunk, index, session);
        }
    }

    /** Sets the group of the most recently appended message. */
    void setLastGroup(long group) {
        last.setGroup(last.size() - 1, group);
    }

    /** @return the chunk whose last entry is the new message */
    QueueEntryChunk append(long number, long position, int length, long expirationMs, long dueMs, int traits) {
        boolean isNew = last == null || last.isFull();
        if (isNew) {
            last = new QueueEntryChunk(this);
            chunks.add(last);
        }
        boolean isUnused = isNew || last.liveCount() == 0;
        if (isUnused) {
            // Reuse the same slots, so that they stay in the CPU cache even with thousands of lanes.
            last.clear();
        }
        if (cursorChunk == null) {
            cursorChunk = last;
            cursorIndex = 0;
        } else if (isUnused && cursorChunk == last) {
            cursorIndex = 0;
        }
        last.append(number, position, length, expirationMs, dueMs, traits);
        return last;
    }

    /** Must be called after chunks are added or removed. */
    private void updateLast() {
        last = chunks.isEmpty() ? null : chunks.get(chunks.size() - 1);
    }

    /**
     * Inserts a recovered message in number order, or overwrites its entry. {@link #rewind} follows the last one.
     *
     * @return whether the message was absent
     */
    boolean restore(long number, long position, int length, long expirationMs, long dueMs, int traits) {
        if (last == null || number > last.lastNumber()) {
            append(number, position, length, expirationMs, dueMs, traits);
            return true;
        }
        int at = chunkAtOrBefore(number);
        if (at < 0) {
            // A chunk's first number never decreases: a running checkpoint would consider the chunk written.
            chunks.add(++at, new QueueEntryChunk(this));
        }
        QueueEntryChunk chunk = chunks.get(at);
        int index = chunk.indexOf(number);
        if (index >= 0) {
            return chunk.replace(index, position, length, expirationMs, dueMs, traits);
        }
        index = -index - 1;
        if (chunk.isFull()) {
            // Messages that were relocated together are replayed in sequence, so make room at this index.
            QueueEntryChunk upper = chunk.splitAt(index);
            chunks.add(at + 1, upper);
            updateLast();
            if (chunk.heapIndex() != QueueChunkDeadlineHeap.NOT_IN_HEAP) {
                scheduleDeadline(upper);
            }
            if (chunk.isFull()) {
                chunk = upper;
                index = 0;
            }
        }
        chunk.insert(index, number, position, length, expirationMs, traits);
        if (dueMs != 0) {
            chunk.delay(index, dueMs);
        }
        return true;
    }

    /**
     * Ends recovery: moves the cursor to the first message, and makes due messages ready.
     *
     * @return how many messages remain delayed
     */
    int rewind(long nowMs) {
        chunks.removeIf(chunk -> chunk.liveCount() == 0);
        updateLast();
        resetCursor();
        int delayedCount = 0;
        for (QueueEntryChunk chunk : chunks) {
            delayedCount += chunk.releaseDue(nowMs);
            scheduleDeadline(chunk);
        }
        return delayedCount;
    }

    /** Moves the cursor to the first message. */
    void resetCursor() {
        cursorChunk = chunks.isEmpty() ? null : chunks.get(0);
        cursorIndex = 0;
        returned = null;
        skipped = null;
    }

    /** Finds the next message to deliver; {@link #foundChunk()} and {@link #foundIndex()} then identify it. */
    boolean findReady(DurabilityVisibilityGate visibility) {
        boolean isAtReady = moveCursorToReady();
        long cursorNumber = isAtReady ? cursorChunk.number(cursorIndex) : Long.MAX_VALUE;
        while (hasReturned() && returned.peek() < cursorNumber) {
            if (find(returned.peek()) && foundChunk.state(foundIndex) == QueueEntryState.READY) {
                // A message that was skipped while delayed may become due before it is durable.
                isHidden = visibility.hides(foundChunk.position(foundIndex), foundChunk.number(foundIndex));
                return !isHidden;
            }
            returned.removeFirst();
        }
        isHidden = isAtReady && visibility.hides(cursorChunk.position(cursorIndex), cursorChunk.number(cursorIndex));
        if (foundChunk != cursorChunk) {
            // Skipping a redundant store avoids the GC write barrier.
            foundChunk = cursorChunk;
        }
        foundIndex = cursorIndex;
        return isAtReady && !isHidden;
    }

    /** Whether the last search found nothing only because the next message is not durable yet. */
    boolean isHidden() {
        return isHidden;
    }

    private boolean moveCursorToReady() {
        while (cursorChunk != null) {
            while (cursorIndex < cursorChunk.size()) {
                if (cursorChunk.state(cursorIndex) == QueueEntryState.READY) {
                    return true;
                }
                cursorIndex++;
            }
            if (mayGrow(cursorChunk)) {
                return false;
            }
            advanceCursorChunk();
        }
        return false;
    }

    private void advanceCursorChunk() {
        QueueEntryChunk skipped = cursorChunk;
        int next = chunkIndex(skipped) + 1;
        cursorChunk = next < chunks.size() ? chunks.get(next) : null;
        cursorIndex = 0;
        dropIfDead(skipped);
    }

    QueueEntryChunk foundChunk() {
        return foundChunk;
    }

    int foundIndex() {
        return foundIndex;
    }

    /** Finds a live message by number; {@link #foundChunk()} and {@link #foundIndex()} then identify it. */
    boolean find(long number) {
        int at = chunkAtOrBefore(number);
        if (at < 0) {
            return false;
        }
        QueueEntryChunk chunk = chunks.get(at);
        int index = chunk.indexOf(number);
        if (index < 0 || chunk.state(index) == QueueEntryState.GONE) {
            return false;
        }
        foundChunk = chunk;
        foundIndex = index;
        return true;
    }

    boolean isReady(long number) {
        int at = chunkAtOrBefore(number);
        int index = at < 0 ? -1 : chunks.get(at).indexOf(number);
        return index >= 0 && chunks.get(at).state(index) == QueueEntryState.READY;
    }

    void lock(QueueEntryChunk chunk, int index) {
        beginChange(chunk, index);
        chunk.changeState(index, QueueEntryState.LOCKED);
        endChange(chunk, index);
    }

    /** Makes an in-flight or delayed message ready. */
    void requeue(QueueEntryChunk chunk, int index) {
        beginChange(chunk, index);
        chunk.changeState(index, QueueEntryState.READY);
        if (isBehindCursor(chunk, index) && chunk.group(index) == MessageGroupKey.NONE) {
            addReturned(chunk.number(index));
        } else if (isBehindCursor(chunk, index)) {
            addSkipped(chunk, index);
        }
        scheduleDeadline(chunk, index);
        endChange(chunk, index);
    }

    /** Delays a ready or in-flight message. */
    void delay(QueueEntryChunk chunk, int index, long dueMs) {
        beginChange(chunk, index);
        chunk.delay(index, dueMs);
        scheduleDeadline(chunk, index);
        endChange(chunk, index);
    }

    private void beginChange(QueueEntryChunk chunk, int index) {
        if (groups != null) {
            groups.leave(chunk, index);
        }
        if (observer != null && chunk.number(index) <= observedNumber) {
            observer.beforeChange(chunk, index);
        }
    }

    private void endChange(QueueEntryChunk chunk, int index) {
        if (observer != null && chunk.number(index) <= observedNumber) {
            observer.afterChange(chunk, index);
        }
        if (groups != null) {
            groups.enter(chunk, index);
        }
    }

    /** Skips the message that was found last, because its group is busy. */
    void skip(QueueEntryChunk chunk, int index) {
        if (hasReturned() && returned.peek() == chunk.number(index)) {
            returned.removeFirst();
        } else {
            cursorIndex++;
        }
        addSkipped(chunk, index);
    }

    private boolean hasReturned() {
        return returned != null && !returned.isEmpty();
    }

    private void addReturned(long number) {
        if (returned == null) {
            returned = new LongHeap();
        }
        returned.add(number);
    }

    private void addSkipped(QueueEntryChunk chunk, int index) {
        if (skipped == null) {
            skipped = new BusyGroupSkippedMessages(this::isReady);
        }
        skipped.add(MessageGroupKey.key(chunk.group(index)), chunk.number(index));
    }

    /** Whether a skipped message may still be ready. */
    boolean hasSkipped() {
        return skipped != null && !skipped.isEmpty();
    }

    /** The number of a group's first skipped message that is ready, or 0. */
    long firstSkipped(long key) {
        return skipped == null ? 0 : skipped.first(key);
    }

    /** Called when a grouped message is delivered. */
    void removeSkipped(long key, long number) {
        if (skipped != null) {
            skipped.remove(key, number);
        }
    }

    /** Makes the first skipped message of a freed group deliverable again. Returns whether there is one. */
    boolean offerSkipped(long key) {
        long number = firstSkipped(key);
        if (number != 0) {
            addReturned(number);
        }
        return number != 0;
    }

    /** Ensures that the chunk is scheduled no later than this entry's deadline. */
    void scheduleDeadline(QueueEntryChunk chunk, int index) {
        deadlines.schedule(chunk, chunk.deadlineMs(index));
    }

    /** Ensures that the chunk is scheduled no later than the earliest deadline of its entries. */
    void scheduleDeadline(QueueEntryChunk chunk) {
        if (chunk.mayHaveDeadlines()) {
            long earliestMs = QueueChunkDeadlineHeap.NEVER;
            for (int i = 0; i < chunk.size(); i++) {
                earliestMs = Math.min(earliestMs, chunk.deadlineMs(i));
            }
            deadlines.schedule(chunk, earliestMs);
        }
    }

    /** Whether the cursor has already passed this entry. */
    private boolean isBehindCursor(QueueEntryChunk chunk, int index) {
        if (cursorChunk == null) {
            return true;
        }
        return chunk == cursorChunk ? index < cursorIndex : chunk.firstNumber() < cursorChunk.firstNumber();
    }

    void remove(QueueEntryChunk chunk, int index) {
        beginChange(chunk, index);
        chunk.changeState(index, QueueEntryState.GONE);
        dropIfDead(chunk);
        endChange(chunk, index);
    }

    private void dropIfDead(QueueEntryChunk chunk) {
        if (chunk.liveCount() > 0) {
            return;
        }
        deadlines.remove(chunk);
        if (chunk == cursorChunk && isSpent(chunk)) {
            advanceCursorChunk();
        } else if (chunk != cursorChunk && !mayGrow(chunk)) {
            int at = chunkIndex(chunk);
            if (at >= 0) {
                chunks.remove(at);
                updateLast();
            }
        }
    }

    private boolean mayGrow(QueueEntryChunk chunk) {
        return !chunk.isFull() && chunk == last && !isSpent(chunk);
    }

    private static boolean isSpent(QueueEntryChunk chunk) {
        return chunk.liveCount() == 0 && chunk.size() >= SPENT_COUNT;
    }

    /** The index of the last chunk that starts at or before a number, or -1. */
    private int chunkAtOrBefore(long number) {
        int low = -1;
        int high = chunks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >> 1;
            if (chunks.get(middle).firstNumber() <= number) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private int chunkIndex(QueueEntryChunk chunk) {
        int at = chunkAtOrBefore(chunk.firstNumber());
        return at >= 0 && chunks.get(at) == chunk ? at : -1;
    }

    /** The chunk that contains or would contain a number, or null if there are no chunks. */
    QueueEntryChunk chunkAt(long number) {
        return chunks.isEmpty() ? null : chunks.get(Math.max(0, chunkAtOrBefore(number)));
    }

    /** The first chunk that starts after a number, or null. */
    QueueEntryChunk chunkAfter(long number) {
        int at = chunkAtOrBefore(number) + 1;
        return at < chunks.size() ? chunks.get(at) : null;
    }

    /**
     * The number of the oldest message that is not delayed, or 0. If very many delayed messages precede it, in-flight
     * messages are ignored.
     */
    long oldestNumber() {
        int left = OLDEST_LIMIT;
        for (int at = 0; at < chunks.size() && left > 0; at++) {
            QueueEntryChunk chunk = chunks.get(at);
            for (int i = 0; i < chunk.size(); i++) {
                QueueEntryState state = chunk.state(i);
                if (state == QueueEntryState.READY || state == QueueEntryState.LOCKED) {
                    return chunk.number(i);
                }
            }
            left -= chunk.size();
        }
        return left <= 0 && moveCursorToReady() ? cursorChunk.number(cursorIndex) : 0;
    }

    void forEachChunk(Consumer<QueueEntryChunk> visitor) {
        chunks.forEach(visitor);
    }
}
