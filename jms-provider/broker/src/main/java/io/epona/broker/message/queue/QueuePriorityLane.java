package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.collections.MessageNumberRanges;
import java.nio.ByteBuffer;

/**
 * The messages of one priority in one queue, ordered by number. A cursor marks the first message that was never
 * delivered. The numbers of requeued messages are noted, and those messages are delivered first, in number order.
 */
final class QueuePriorityLane {
    /** A chunk with this many entries, all removed, is dropped even if not full, so an empty lane stays small. */
    private static final int SPENT_COUNT = 64;

    /** How many entries are scanned for the oldest message that is not delayed. */
    private static final int OLDEST_LIMIT = 1024;

    private final QueueChunkList chunks = new QueueChunkList();
    /** The last chunk, or null if there are none. */
    private QueueEntryChunk last;

    /** Numbers of requeued messages; null until the first one. */
    private MessageNumberRanges requeued;

    /** The cursor. The chunk is null while the cursor is past the last chunk. */
    private QueueEntryChunk cursorChunk;

    private int cursorIndex;
    private QueueEntryChunk foundChunk;
    private int foundIndex;
    private boolean isHidden;
    private boolean isAwaitingPage;
    private DeliveryBudget.Waiter owner;
    private DeadlineHeap<QueueEntryChunk> deadlines;
    private final Pager pager;
    private final DeliveryBudget deliveryBudget;
    private final int priority;
    private final SparseChunkCompactor compactor;
    /** Null if no message of the queue has ever had a group. */
    private MessageGroupEntryListener groups;
    /** Grouped messages that the cursor has skipped; null until the first one. */
    private BusyGroupSkippedMessages skipped;
    /** Notified of changes to entries up to {@link #observedNumber}; null while that is 0. */
    private QueueEntryObserver observer;

    private long observedNumber;

    /** The operations of the {@link QueuePager} that the lane's chunks use. */
    interface Pager {
        /** Called when a chunk has been resized, paged in, emptied or refilled. Never pages out that chunk. */
        void onChanged(QueueEntryChunk chunk);

        /** Whether a chunk is too large for the cache to hold one like it for each of so many queues. */
        boolean isFull(QueueEntryChunk chunk, int queueCount);

        /** Restores the arrays of a paged-out chunk. It keeps its page. If this throws, nothing has changed. */
        void pageIn(QueueEntryChunk chunk);

        /** See {@link QueueEntryChunk#fetch(int)}. */
        boolean fetch(QueueEntryChunk chunk, int aheadCount);

        /** Returns the bytes of a page, which are valid until the next read. */
        ByteBuffer read(ChunkPage page);

        void free(ChunkPage page);
    }

    /**
     * @param owner the lane's queue, as returned by {@link MessageQueue#of}
     * @param pager null if the queue is not paged
     */
    QueuePriorityLane(
            DeliveryBudget.Waiter owner,
            int priority,
            DeadlineHeap<QueueEntryChunk> deadlines,
            SparseChunkCompactor compactor,
            Pager pager,
            DeliveryBudget deliveryBudget) {
        this.priority = priority;
        this.compactor = compactor;
        this.pager = pager;
        this.deliveryBudget = deliveryBudget;
        moveTo(owner, deadlines);
    }

    int priority() {
        return priority;
    }

    Pager pager() {
        return pager;
    }

    DeliveryBudget deliveryBudget() {
        return deliveryBudget;
    }

    QueueChunkList chunks() {
        return chunks;
    }

    /** The last chunk, or null if there are none. */
    QueueEntryChunk last() {
        return last;
    }

    DeliveryBudget.Waiter owner() {
        return owner;
    }

    /** Transfers the lane to another queue of the same broker during recovery. */
    void moveTo(DeliveryBudget.Waiter newOwner, DeadlineHeap<QueueEntryChunk> newDeadlines) {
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
        // An append never reads a page.
        boolean isNew = last == null
                || isFull(last)
                || last.isPagedOut()
                || pager != null && pager.isFull(last, QueueEntryAttributes.shares(traits));
        if (isNew) {
            QueueEntryChunk previous = last;
            addChunk(chunks.size(), new QueueEntryChunk(this));
            if (previous != null) {
                compactor.offer(previous);
            }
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

    boolean isFull(QueueEntryChunk chunk) {
        return chunk.slotCount() >= compactor.chunkCapacity();
    }

    void addChunk(int at, QueueEntryChunk chunk) {
        chunks.add(at, chunk);
        updateLast();
    }

    private void updateLast() {
        last = chunks.get(chunks.size() - 1);
    }

    /** Ends recovery: drops the chunks without messages, and moves the cursor to the first message. */
    void rewind() {
        chunks.removeDead();
        updateLast();
        resetCursor();
    }

    /** See {@link QueueEntryChunk#compact}. */
    void compact(QueueEntryChunk chunk) {
        long passedNumber = chunk == cursorChunk && cursorIndex > 0 ? chunk.number(cursorIndex - 1) : 0;
        chunk.compact();
        if (passedNumber != 0) {
            cursorIndex = chunk.indexAfter(passedNumber);
        }
    }

    /** Moves the cursor to the first message. */
    void resetCursor() {
        cursorChunk = chunks.get(0);
        cursorIndex = 0;
        requeued = null;
        skipped = null;
    }

    /** Finds the next message to deliver; {@link #foundChunk()} and {@link #foundIndex()} then identify it. */
    boolean findReady(DurabilityVisibilityGate visibility) {
        boolean isAtReady = moveCursorToReady();
        if (isAwaitingPage) {
            return false;
        }
        long cursorNumber = isAtReady ? cursorChunk.number(cursorIndex) : Long.MAX_VALUE;
        if (hasReturnedBefore(cursorNumber) && findReadyIn(requeued) && requeued.first() < cursorNumber) {
            // A message that was skipped while delayed may become due before it is durable.
            isHidden = visibility.hides(foundChunk.position(foundIndex), foundChunk.number(foundIndex));
            return !isHidden;
        }
        isHidden = isAtReady && visibility.hides(cursorChunk.position(cursorIndex), cursorChunk.number(cursorIndex));
        if (foundChunk != cursorChunk) {
            // Skipping a redundant store avoids the GC write barrier.
            foundChunk = cursorChunk;
        }
        foundIndex = cursorIndex;
        return isAtReady && !isHidden && !isAwaitingPage;
    }

    /** Whether this entry is the next to deliver. */
    boolean isNext(QueueEntryChunk chunk, int index, DurabilityVisibilityGate visibility) {
        return chunk.state(index) == QueueEntryState.READY
                && findReady(visibility)
                && foundChunk == chunk
                && foundIndex == index;
    }

    /**
     * Finds the first ready message among these numbers, and removes the numbers before it. {@link #foundChunk()} and
     * {@link #foundIndex()} then identify it.
     */
    boolean findReadyIn(MessageNumberRanges numbers) {
        isAwaitingPage = false;
        while (!numbers.isEmpty()) {
            QueueEntryChunk chunk = chunks.chunkBeyond(numbers.first() - 1);
            if (chunk == null) {
                numbers.removeThrough(Long.MAX_VALUE);
                break;
            } else if (isNoneReadyOnDisk(chunk)) {
                // Skip the chunk without paging it in. Scattered numbers, such as those of due messages, merge into
                // ranges that can span many paged-out chunks without a ready message.
                numbers.removeThrough(chunk.lastNumber());
                continue;
            } else if (!fetch(chunk)) {
                break;
            }
            int index = chunk.indexAfter(numbers.first() - 1);
            while (chunk.state(index) != QueueEntryState.READY
                    && index < chunk.size() - 1
                    && chunk.number(index) < numbers.firstEnd()) {
                index++;
            }
            long number = chunk.number(index);
            numbers.removeThrough(chunk.state(index) == QueueEntryState.READY ? number - 1 : number);
            if (!numbers.isEmpty() && numbers.first() == number) {
                foundChunk = chunk;
                foundIndex = index;
                return true;
            }
        }
        return false;
    }

    /** Whether the last search found nothing only because the next message is not durable yet. */
    boolean isHidden() {
        return isHidden;
    }

    /** Whether the last search found nothing only because a page is being loaded. The caller may then park. */
    boolean isAwaitingPage() {
        return isAwaitingPage;
    }

    private boolean fetch(QueueEntryChunk chunk) {
        isAwaitingPage = !chunk.fetch();
        return !isAwaitingPage;
    }

    private boolean moveCursorToReady() {
        isAwaitingPage = false;
        while (cursorChunk != null) {
            if (isNoneReadyOnDisk(cursorChunk)) {
                cursorIndex = cursorChunk.size();
            } else if (cursorIndex < cursorChunk.size() && !fetch(cursorChunk)) {
                return false;
            }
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

    private static boolean isNoneReadyOnDisk(QueueEntryChunk chunk) {
        return chunk.isPagedOut() && !chunk.page().mayHaveReady();
    }

    private static boolean isAllDelayedOnDisk(QueueEntryChunk chunk) {
        return chunk.isPagedOut() && chunk.page().isAllDelayed();
    }

    private void advanceCursorChunk() {
        QueueEntryChunk skipped = cursorChunk;
        cursorChunk = chunks.chunkAfter(skipped.firstNumber());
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
        QueueEntryChunk chunk = chunks.chunkAt(number);
        int index = chunk == null ? -1 : chunk.indexOf(number);
        if (index < 0 || chunk.state(index) == QueueEntryState.GONE) {
            return false;
        }
        foundChunk = chunk;
        foundIndex = index;
        return true;
    }

    boolean isReady(long number) {
        QueueEntryChunk chunk = chunks.chunkAt(number);
        int index = chunk == null ? -1 : chunk.indexOf(number);
        return index >= 0 && chunk.state(index) == QueueEntryState.READY;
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
        if (isBehindCursor(chunk, index)) {
            addReturned(chunk.number(index));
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

    /** Whether the {@link DeliveryBudget} has room to skip another message. */
    boolean maySkip() {
        return skipped == null || skipped.mayGrow();
    }

    long skippedBytes() {
        return skipped == null ? 0 : skipped.heapBytes();
    }

    /** Skips the message that was found last, because its group is busy. */
    void skip(QueueEntryChunk chunk, int index) {
        if (chunk == cursorChunk && index == cursorIndex) {
            cursorIndex++;
        } else {
            requeued.removeThrough(chunk.number(index));
        }
        if (skipped == null) {
            skipped = new BusyGroupSkippedMessages(deliveryBudget, owner, this::isReady);
        }
        skipped.add(MessageGroupKey.key(chunk.group(index)), chunk.number(index));
    }

    /** Whether a message with a lower number may have been requeued. */
    boolean hasReturnedBefore(long number) {
        return requeued != null && !requeued.isEmpty() && requeued.first() < number;
    }

    private void addReturned(long number) {
        if (requeued == null) {
            requeued = new MessageNumberRanges();
        }
        requeued.add(number);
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
        compactor.offer(chunk);
        dropIfDead(chunk);
        endChange(chunk, index);
    }

    private void dropIfDead(QueueEntryChunk chunk) {
        if (chunk.liveCount() > 0) {
            return;
        }
        deadlines.remove(chunk);
        compactor.remove(chunk);
        if (chunk == cursorChunk && isSpent(chunk)) {
            advanceCursorChunk();
        } else if (chunk != cursorChunk && !mayGrow(chunk)) {
            chunks.remove(chunk);
            updateLast();
        }
    }

    private boolean mayGrow(QueueEntryChunk chunk) {
        return chunk == last && !isFull(chunk) && !isSpent(chunk);
    }

    private static boolean isSpent(QueueEntryChunk chunk) {
        return chunk.liveCount() == 0 && chunk.size() >= SPENT_COUNT;
    }

    /**
     * The number of the oldest message that is not delayed, or 0. If very many delayed messages precede it, in-flight
     * messages are ignored.
     */
    long oldestNumber() {
        int left = OLDEST_LIMIT;
        for (int at = 0; at < chunks.size() && left > 0; at++) {
            QueueEntryChunk chunk = chunks.get(at);
            if (chunk.isPagedOut()
                    && !chunk.page().isExact()
                    && chunk.page().summary().deadlines().delayedCount() == 0) {
                // Metrics ask this of every queue, and should not displace what consumers need.
                return chunk.firstNumber();
            }
            for (int i = 0; i < chunk.size() && !isAllDelayedOnDisk(chunk); i++) {
                QueueEntryState state = chunk.state(i);
                if (state == QueueEntryState.READY || state == QueueEntryState.LOCKED) {
                    return chunk.number(i);
                }
            }
            left -= chunk.size();
        }
        while (left <= 0 && !moveCursorToReady() && isAwaitingPage) {
            cursorChunk.load();
        }
        return left <= 0 && moveCursorToReady() ? cursorChunk.number(cursorIndex) : 0;
    }
}
