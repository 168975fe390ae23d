package io.epona.broker.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The messages of one priority in one queue, in the order of their numbers. A cursor stands before the first message
 * that was never handed out; messages that came back wait in a heap and go first, in order of their numbers, so nothing
 * is scanned twice.
 */
final class Lane {
    /** A chunk with so many entries that are all gone is dropped although it may grow, so an empty lane stays small. */
    private static final int SPENT_COUNT = 64;

    /** So many messages are looked at to find the oldest that does not wait. */
    private static final int OLDEST_LIMIT = 1024;

    private final List<EntryChunk> chunks = new ArrayList<>(1);
    /** Of these; null if there are none. */
    private EntryChunk last;

    /** Null if there was never anything. */
    private LongHeap returned;

    /** Where the cursor stands: the chunk, null while there is none beyond the last one taken, and the index in it. */
    private EntryChunk cursorChunk;

    private int cursorIndex;
    private EntryChunk foundChunk;
    private int foundIndex;
    private boolean isHidden;
    private Object owner;
    private Deadlines deadlines;
    /** Null if no message of the queue has ever had a group. */
    private EntryWatch groups;
    /** What the cursor has passed over; null if there was never anything. */
    private PassedOver passed;
    /** Is told of changes to the entries up to {@link #observedNumber}; null while that is 0. */
    private EntryObserver observer;

    private long observedNumber;

    /**
     * An empty lane.
     *
     * @param owner the queue that it is part of, which {@link MessageQueue#of} tells
     * @param deadlines where its runs of messages wait for their times
     */
    Lane(Object owner, Deadlines deadlines) {
        moveTo(owner, deadlines);
    }

    /** The last run of messages, null if there is none. */
    EntryChunk last() {
        return last;
    }

    Object owner() {
        return owner;
    }

    /** Recovery: another queue has taken it over. */
    void moveTo(Object newOwner, Deadlines newDeadlines) {
        owner = newOwner;
        deadlines = newDeadlines;
    }

    /** From now on messages may belong to groups. */
    void setGroups(EntryWatch newGroups) {
        groups = newGroups;
    }

    void observe(EntryObserver newObserver, long lastNumber) {
        observer = newObserver;
        observedNumber = lastNumber;
    }

    long observedNumber() {
        return observedNumber;
    }

    /** A branch of a distributed transaction has consumed a message that is in flight. */
    void hold(EntryChunk chunk, int index) {
        if (groups != null) {
            groups.hold(chunk, index);
        }
    }

    /** A session works again on the branch that has consumed a message. */
    void resume(EntryChunk chunk, int index, Object session) {
        if (groups != null) {
            groups.resume(chunk, index, session);
        }
    }

    /** Says to which group the message belongs that was added last. */
    void setLastGroup(long group) {
        last.setGroup(last.size() - 1, group);
    }

    /** @return the chunk that the message is now the last one of */
    EntryChunk append(long number, long position, int length, long expirationMs, long dueMs, int traits) {
        boolean isNew = last == null || last.isFull();
        if (isNew) {
            last = new EntryChunk(this);
            chunks.add(last);
        }
        boolean isUnused = isNew || last.liveCount() == 0;
        if (isUnused) {
            // Where the last one was: among thousands of lanes the processor's caches hold little of each.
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

    /** Chunks have come or gone. */
    private void findLast() {
        last = chunks.isEmpty() ? null : chunks.get(chunks.size() - 1);
    }

    /**
     * Recovery: adds a message where its number belongs, in place of what is known of it if it is there already. Once all
     * are there {@link #rewind} follows.
     *
     * @return whether it was not there
     */
    boolean restore(long number, long position, int length, long expirationMs, long dueMs, int traits) {
        if (last == null || number > last.lastNumber()) {
            append(number, position, length, expirationMs, dueMs, traits);
            return true;
        }
        int at = chunkAtOrBefore(number);
        if (at < 0) {
            // A chunk's first number never falls: a checkpoint in progress would take the chunk for written.
            chunks.add(++at, new EntryChunk(this));
        }
        EntryChunk chunk = chunks.get(at);
        int index = chunk.indexOf(number);
        if (index >= 0) {
            return chunk.replace(index, position, length, expirationMs, dueMs, traits);
        }
        index = -index - 1;
        if (chunk.isFull()) {
            // Messages that were relocated together come one after the other, so there is room where this one goes.
            EntryChunk upper = chunk.splitAt(index);
            chunks.add(at + 1, upper);
            findLast();
            if (chunk.heapIndex() != Deadlines.NOWHERE) {
                requireDeadline(upper);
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
     * Recovery is over: the cursor goes before the first message.
     *
     * @param nowMs what was delayed until then is ready in its place
     * @return how many are delayed
     */
    int rewind(long nowMs) {
        chunks.removeIf(chunk -> chunk.liveCount() == 0);
        findLast();
        resetCursor();
        int delayedCount = 0;
        for (EntryChunk chunk : chunks) {
            delayedCount += chunk.releaseDue(nowMs);
            requireDeadline(chunk);
        }
        return delayedCount;
    }

    /** The cursor goes before the first message, so that nothing is behind it. */
    void resetCursor() {
        cursorChunk = chunks.isEmpty() ? null : chunks.get(0);
        cursorIndex = 0;
        returned = null;
        passed = null;
    }

    /**
     * Looks for the next message to hand out, which {@link #foundChunk()} and {@link #foundIndex()} then name.
     *
     * @param visibility knows which messages are not yet visible
     */
    boolean findReady(Visibility visibility) {
        boolean isAtReady = moveCursorToReady();
        long cursorNumber = isAtReady ? cursorChunk.number(cursorIndex) : Long.MAX_VALUE;
        while (hasReturned() && returned.peek() < cursorNumber) {
            if (find(returned.peek()) && foundChunk.state(foundIndex) == EntryState.READY) {
                // What was passed over because it was delayed may be due before it is durable.
                isHidden = visibility.hides(foundChunk.position(foundIndex), foundChunk.number(foundIndex));
                return !isHidden;
            }
            returned.removeFirst();
        }
        isHidden = isAtReady && visibility.hides(cursorChunk.position(cursorIndex), cursorChunk.number(cursorIndex));
        if (foundChunk != cursorChunk) {
            // To write what is there already would be work for the garbage collector.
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
                if (cursorChunk.state(cursorIndex) == EntryState.READY) {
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
        EntryChunk passed = cursorChunk;
        int next = chunkIndex(passed) + 1;
        cursorChunk = next < chunks.size() ? chunks.get(next) : null;
        cursorIndex = 0;
        dropIfDead(passed);
    }

    EntryChunk foundChunk() {
        return foundChunk;
    }

    int foundIndex() {
        return foundIndex;
    }

    /** Whether the message with this number is there; then it is the one found. */
    boolean find(long number) {
        int at = chunkAtOrBefore(number);
        if (at < 0) {
            return false;
        }
        EntryChunk chunk = chunks.get(at);
        int index = chunk.indexOf(number);
        if (index < 0 || chunk.state(index) == EntryState.GONE) {
            return false;
        }
        foundChunk = chunk;
        foundIndex = index;
        return true;
    }

    /** Whether the message with this number is there and ready. */
    boolean isReady(long number) {
        int at = chunkAtOrBefore(number);
        int index = at < 0 ? -1 : chunks.get(at).indexOf(number);
        return index >= 0 && chunks.get(at).state(index) == EntryState.READY;
    }

    /** A message is handed out. */
    void lock(EntryChunk chunk, int index) {
        beginChange(chunk, index);
        chunk.changeState(index, EntryState.LOCKED);
        endChange(chunk, index);
    }

    /** A message that was in flight or delayed is ready. */
    void putBack(EntryChunk chunk, int index) {
        beginChange(chunk, index);
        chunk.changeState(index, EntryState.READY);
        if (isBehindCursor(chunk, index) && chunk.group(index) == EntryGroup.NONE) {
            addReturned(chunk.number(index));
        } else if (isBehindCursor(chunk, index)) {
            addPassed(chunk, index);
        }
        requireDeadline(chunk, index);
        endChange(chunk, index);
    }

    /** A message that was ready or in flight waits. */
    void delay(EntryChunk chunk, int index, long dueMs) {
        beginChange(chunk, index);
        chunk.delay(index, dueMs);
        requireDeadline(chunk, index);
        endChange(chunk, index);
    }

    private void beginChange(EntryChunk chunk, int index) {
        if (groups != null) {
            groups.leave(chunk, index);
        }
        if (observer != null && chunk.number(index) <= observedNumber) {
            observer.beforeChange(chunk, index);
        }
    }

    private void endChange(EntryChunk chunk, int index) {
        if (observer != null && chunk.number(index) <= observedNumber) {
            observer.afterChange(chunk, index);
        }
        if (groups != null) {
            groups.enter(chunk, index);
        }
    }

    /** The message that was found last is for nobody now, since its group is not free. */
    void passOver(EntryChunk chunk, int index) {
        if (hasReturned() && returned.peek() == chunk.number(index)) {
            returned.removeFirst();
        } else {
            cursorIndex++;
        }
        addPassed(chunk, index);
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

    private void addPassed(EntryChunk chunk, int index) {
        if (passed == null) {
            passed = new PassedOver(this::isReady);
        }
        passed.add(EntryGroup.key(chunk.group(index)), chunk.number(index));
    }

    /** Whether a message may have been passed over and be ready. */
    boolean hasPassed() {
        return passed != null && !passed.isEmpty();
    }

    /** The first message of a group that was passed over and is ready, 0 if there is none. */
    long firstPassed(long key) {
        return passed == null ? 0 : passed.first(key);
    }

    /** A message of a group is handed out. */
    void takePassed(long key, long number) {
        if (passed != null) {
            passed.remove(key, number);
        }
    }

    /** A group is free: the first of its messages that was passed over is found again; whether there is one. */
    boolean offerPassed(long key) {
        long number = firstPassed(key);
        if (number != 0) {
            addReturned(number);
        }
        return number != 0;
    }

    /** Makes sure that an entry is looked at in time. */
    void requireDeadline(EntryChunk chunk, int index) {
        deadlines.require(chunk, chunk.deadlineMs(index));
    }

    /** Makes sure that all entries are. */
    void requireDeadline(EntryChunk chunk) {
        if (chunk.hasTimes()) {
            long earliestMs = Deadlines.NEVER;
            for (int i = 0; i < chunk.size(); i++) {
                earliestMs = Math.min(earliestMs, chunk.deadlineMs(i));
            }
            deadlines.require(chunk, earliestMs);
        }
    }

    /** Whether the cursor has passed an entry, so that it will not come to it again. */
    private boolean isBehindCursor(EntryChunk chunk, int index) {
        if (cursorChunk == null) {
            return true;
        }
        return chunk == cursorChunk ? index < cursorIndex : chunk.firstNumber() < cursorChunk.firstNumber();
    }

    void remove(EntryChunk chunk, int index) {
        beginChange(chunk, index);
        chunk.changeState(index, EntryState.GONE);
        dropIfDead(chunk);
        endChange(chunk, index);
    }

    private void dropIfDead(EntryChunk chunk) {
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
                findLast();
            }
        }
    }

    private boolean mayGrow(EntryChunk chunk) {
        return !chunk.isFull() && chunk == last && !isSpent(chunk);
    }

    private static boolean isSpent(EntryChunk chunk) {
        return chunk.liveCount() == 0 && chunk.size() >= SPENT_COUNT;
    }

    /** Index of the last chunk that begins at or before a number, -1 if there is none. */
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

    private int chunkIndex(EntryChunk chunk) {
        int at = chunkAtOrBefore(chunk.firstNumber());
        return at >= 0 && chunks.get(at) == chunk ? at : -1;
    }

    /** The chunk in which a number is or belongs, null if there is none. */
    EntryChunk chunkAt(long number) {
        return chunks.isEmpty() ? null : chunks.get(Math.max(0, chunkAtOrBefore(number)));
    }

    /** The first chunk that begins behind a number, null if there is none. */
    EntryChunk chunkAfter(long number) {
        int at = chunkAtOrBefore(number) + 1;
        return at < chunks.size() ? chunks.get(at) : null;
    }

    /**
     * The number of the oldest message that does not wait for its time, 0 for none. If very many in front of it wait, those in
     * flight count for nothing.
     */
    long oldestNumber() {
        int left = OLDEST_LIMIT;
        for (int at = 0; at < chunks.size() && left > 0; at++) {
            EntryChunk chunk = chunks.get(at);
            for (int i = 0; i < chunk.size(); i++) {
                EntryState state = chunk.state(i);
                if (state == EntryState.READY || state == EntryState.LOCKED) {
                    return chunk.number(i);
                }
            }
            left -= chunk.size();
        }
        return left <= 0 && moveCursorToReady() ? cursorChunk.number(cursorIndex) : 0;
    }

    void forEachChunk(Consumer<EntryChunk> visitor) {
        chunks.forEach(visitor);
    }
}
