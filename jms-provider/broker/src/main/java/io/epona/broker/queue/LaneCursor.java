package io.epona.broker.queue;

import java.util.function.LongPredicate;

/**
 * Where a selective consumer stands in a lane. It has looked at every message up to a number; of those it wants none that
 * is ready, except for what came back since, which waits in a heap to be looked at again. So nothing is scanned twice.
 */
final class LaneCursor {
    private final Lane lane;
    private final EntryFilter filter;
    private final LongPredicate isFree;
    private final LongHeap returned = new LongHeap();
    /** What the consumer wants and may not have yet; null if there was never anything. */
    private PassedOver passed;

    /** The entry to look at next: the chunk, null before the first one, and the index in it. */
    private EntryChunk chunk;

    private int index;
    private long seenTo;
    private EntryChunk foundChunk;
    private int foundIndex;

    /** @param isFree whether the consumer may have more of a group */
    LaneCursor(Lane lane, EntryFilter filter, LongPredicate isFree) {
        this.lane = lane;
        this.filter = filter;
        this.isFree = isFree;
    }

    Lane lane() {
        return lane;
    }

    /** A message is ready again. What the cursor has not passed it comes to anyway. */
    void onReturned(long number) {
        if (number <= seenTo) {
            returned.add(number);
        }
    }

    /**
     * Looks for the next message that the consumer wants and may have, which {@link #foundChunk()} and
     * {@link #foundIndex()} then name; it must be taken. The turn knows why none was found.
     */
    boolean find(Turn turn) {
        while (!returned.isEmpty()) {
            if (isStopped(turn)) {
                return false;
            }
            boolean isThere = lane.find(returned.peek());
            if (isThere && isHidden(turn, lane.foundChunk(), lane.foundIndex())) {
                return false;
            }
            returned.removeFirst();
            turn.budget().chargeEntry();
            if (isThere && isWanted(turn, lane.foundChunk(), lane.foundIndex()) && mayHave()) {
                return true;
            }
        }
        while (hasNext()) {
            if (isStopped(turn)) {
                return false;
            } else if (isHidden(turn, chunk, index)) {
                return false;
            }
            seenTo = chunk.number(index);
            turn.budget().chargeEntry();
            if (isWanted(turn, chunk, index++) && mayHave()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the group of what was found is free; if it is not, the message is looked at again when it is. */
    private boolean mayHave() {
        long key = EntryGroup.key(foundChunk.group(foundIndex));
        if (key == EntryGroup.NONE) {
            return true;
        }
        long number = foundChunk.number(foundIndex);
        long first = passed == null ? 0 : passed.first(key);
        if ((first == 0 || number <= first) && isFree.test(key)) {
            if (first == number) {
                passed.remove(key, number);
            }
            return true;
        }
        if (passed == null) {
            passed = new PassedOver(lane::isReady);
        }
        passed.add(key, number);
        return false;
    }

    /** As {@link Lane#offerPassed}. */
    boolean offerPassed(long key) {
        long number = passed == null ? 0 : passed.first(key);
        if (number != 0) {
            returned.add(number);
        }
        return number != 0;
    }

    private static boolean isStopped(Turn turn) {
        if (turn.isOver() || turn.budget().isSpent()) {
            turn.noteUnfinished();
            return true;
        }
        return false;
    }

    /** Whether a message is ready but not durable yet. */
    private static boolean isHidden(Turn turn, EntryChunk candidate, int at) {
        boolean isHidden = isReady(candidate, at) && turn.hides(candidate, at);
        if (isHidden) {
            turn.noteHidden();
        }
        return isHidden;
    }

    private static boolean isReady(EntryChunk chunk, int index) {
        return chunk.state(index) == EntryState.READY;
    }

    private boolean hasNext() {
        if (chunk == null || hasBegunAnew()) {
            chunk = lane.chunkAfter(seenTo);
            index = 0;
        } else if (index == chunk.size()) {
            // The chunk may grow, or may even have been dropped meanwhile.
            EntryChunk next = lane.chunkAfter(seenTo);
            if (next != null) {
                chunk = next;
                index = 0;
            }
        }
        return chunk != null && index < chunk.size();
    }

    /** Whether all that the chunk held is gone, and others are in its place. */
    private boolean hasBegunAnew() {
        return index > chunk.size() || index > 0 && chunk.number(index - 1) > seenTo;
    }

    private boolean isWanted(Turn turn, EntryChunk candidate, int at) {
        if (!isReady(candidate, at)
                || turn.dropIfExpired(candidate, at)
                || !filter.mayMatch(candidate, at, turn.budget())) {
            return false;
        }
        turn.budget().chargeMessage(candidate.length(at), filter.cost());
        foundChunk = candidate;
        foundIndex = at;
        return filter.matches(candidate, at);
    }

    EntryChunk foundChunk() {
        return foundChunk;
    }

    int foundIndex() {
        return foundIndex;
    }
}
