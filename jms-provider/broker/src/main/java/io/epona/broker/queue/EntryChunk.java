package io.epona.broker.queue;

import java.util.Arrays;

/**
 * A run of consecutive entries of a lane in primitive arrays: 24 bytes an entry, side by side so that the processor fetches
 * them together, and 8 more each in a run with expiries, with delays or with groups. An entry is named by its chunk and its index in it
 * for as long as it is not gone; only recovery, when nobody holds such names yet, inserts.
 */
public final class EntryChunk {
    static final int CAPACITY = 512;

    private static final int INDEX_MASK = CAPACITY - 1;
    private static final int INITIAL_CAPACITY = 4;
    private static final int FIELDS = 3;
    private static final int POSITION = 1;
    private static final int REST = 2;
    private static final long TRAITS_MASK = 0xFFFFFFFFL;

    private final Lane lane;
    /** Of each entry its number, its position, and its length in front of {@link EntryTraits} with the state. */
    private long[] fields = new long[INITIAL_CAPACITY * FIELDS];

    private long[] expirationsMs;
    /** When those that are delayed are due; of the others it says nothing. */
    private long[] duesMs;
    /** See {@link EntryGroup}; null if no message in it has ever had a group. */
    private long[] groups;

    private long deadlineMs = Deadlines.NEVER;
    private int heapIndex = Deadlines.NOWHERE;
    private int size;
    private int liveCount;
    /** Advances by {@link #CAPACITY} whenever the indexes are reused; never negative. */
    private int generation;
    /** What the entries that are not gone keep of the log, all together. */
    private long keptLength;
    /** Between these lie the positions that its entries have had. */
    private long lowestPosition = Long.MAX_VALUE;

    private long highestPosition = Long.MIN_VALUE;

    EntryChunk(Lane lane) {
        this.lane = lane;
    }

    boolean isFull() {
        return size == CAPACITY;
    }

    /** How many entries there are, those that are gone included. */
    public int size() {
        return size;
    }

    /** How many entries are not gone. */
    public int liveCount() {
        return liveCount;
    }

    /** How much of the log its entries keep: the sum of {@link #share}. */
    public long keptLength() {
        return keptLength;
    }

    /** No entry has a lower position, though none need have this one. */
    public long lowestPosition() {
        return lowestPosition;
    }

    /** No entry has a higher position. */
    public long highestPosition() {
        return highestPosition;
    }

    Lane lane() {
        return lane;
    }

    /** The time at which it waits in {@link Deadlines}: none of its entries needs attention before it. */
    long deadlineMs() {
        return deadlineMs;
    }

    void deadlineMs(long newDeadlineMs) {
        deadlineMs = newDeadlineMs;
    }

    /** Where it is in {@link Deadlines}, for these to know. */
    int heapIndex() {
        return heapIndex;
    }

    void heapIndex(int newHeapIndex) {
        heapIndex = newHeapIndex;
    }

    long firstNumber() {
        return number(0);
    }

    long lastNumber() {
        return number(size - 1);
    }

    void append(long number, long position, int length, long expirationMs, long dueMs, int newTraits) {
        assert size == 0 || lastNumber() < number : "numbers must grow";
        insert(size, number, position, length, expirationMs, newTraits);
        if (dueMs != 0) {
            delay(size - 1, dueMs);
        }
    }

    /** Names an entry for a holder that keeps it beyond the present call; never negative. */
    public int handle(int index) {
        return generation | index;
    }

    /**
     * The index of the entry that a {@link #handle} names.
     *
     * @throws IllegalStateException if the entry was removed, whether or not another one has its index by now
     */
    public int resolve(int handle) {
        if ((handle & ~INDEX_MASK) != generation || isGone(handle & INDEX_MASK)) {
            throw new IllegalStateException(
                    "stale reference to a removed queue entry: handle=" + handle + " generation=" + generation);
        }
        return handle & INDEX_MASK;
    }

    /** Its queue was deleted: all entries are gone. */
    void retire() {
        forEachLive((chunk, index) -> changeState(index, EntryState.GONE));
    }

    /** Forgets its entries, all of which are gone. */
    void clear() {
        assert liveCount == 0 && keptLength == 0 : "entries are there";
        generation = generation + CAPACITY & Integer.MAX_VALUE;
        size = 0;
        lowestPosition = Long.MAX_VALUE;
        highestPosition = Long.MIN_VALUE;
    }

    /** Puts an entry that is not delayed in front of the one at an index; the chunk must not be full. */
    void insert(int index, long number, long position, int length, long expirationMs, int newTraits) {
        if (size == capacity()) {
            grow();
        }
        int behind = size - index;
        if (behind > 0) {
            System.arraycopy(fields, index * FIELDS, fields, (index + 1) * FIELDS, behind * FIELDS);
            if (expirationsMs != null) {
                System.arraycopy(expirationsMs, index, expirationsMs, index + 1, behind);
            }
            if (duesMs != null) {
                System.arraycopy(duesMs, index, duesMs, index + 1, behind);
            }
            if (groups != null) {
                System.arraycopy(groups, index, groups, index + 1, behind);
            }
        }
        fields[index * FIELDS] = number;
        describe(index, position, length, newTraits);
        if (expirationMs != 0 && expirationsMs == null) {
            expirationsMs = new long[capacity()];
        }
        if (expirationsMs != null) {
            expirationsMs[index] = expirationMs;
        }
        if (groups != null) {
            groups[index] = EntryGroup.NONE;
        }
        size++;
        liveCount++;
        keptLength += share(index);
    }

    /** Heap that its arrays take. */
    int arrayBytes() {
        int optional = (expirationsMs == null ? 0 : 1) + (duesMs == null ? 0 : 1) + (groups == null ? 0 : 1);
        return (fields.length + optional * capacity()) * Long.BYTES;
    }

    private int capacity() {
        return fields.length / FIELDS;
    }

    /** Says of an entry that it is ready, and all but its number and times. */
    private void describe(int index, long position, int length, int newTraits) {
        setPosition(index, position);
        fields[index * FIELDS + REST] = (long) length << Integer.SIZE;
        setTraits(index, EntryTraits.withState(newTraits, EntryState.READY));
    }

    private void setPosition(int index, long position) {
        fields[index * FIELDS + POSITION] = position;
        lowestPosition = Math.min(lowestPosition, position);
        highestPosition = Math.max(highestPosition, position);
    }

    private int traitsWithState(int index) {
        return (int) fields[index * FIELDS + REST];
    }

    private void setTraits(int index, int newTraits) {
        int at = index * FIELDS + REST;
        fields[at] = fields[at] & ~TRAITS_MASK | newTraits & TRAITS_MASK;
    }

    private void grow() {
        int capacity = Math.min(CAPACITY, size * 2);
        fields = Arrays.copyOf(fields, capacity * FIELDS);
        if (expirationsMs != null) {
            expirationsMs = Arrays.copyOf(expirationsMs, capacity);
        }
        if (duesMs != null) {
            duesMs = Arrays.copyOf(duesMs, capacity);
        }
        if (groups != null) {
            groups = Arrays.copyOf(groups, capacity);
        }
    }

    /**
     * Recovery: says anew what is known of a message.
     *
     * @return whether it was gone
     */
    boolean replace(int index, long position, int length, long expirationMs, long dueMs, int newTraits) {
        boolean wasGone = isGone(index);
        keptLength -= wasGone ? 0 : share(index);
        if (wasGone && expirationsMs != null) {
            // A seek has brought the message back, and it begins anew.
            expirationsMs[index] = expirationMs;
        }
        int deliveryCount = Math.max(wasGone ? 0 : deliveryCount(index), EntryTraits.deliveryCount(newTraits));
        int replaced = EntryTraits.of(EntryTraits.shares(newTraits), EntryTraits.isSpilled(newTraits), deliveryCount);
        describe(index, position, length, replaced);
        keptLength += share(index);
        if (dueMs != 0) {
            delay(index, dueMs);
        }
        if (wasGone) {
            liveCount++;
        }
        return wasGone;
    }

    /** Moves the entries from an index on to a chunk of their own. */
    EntryChunk splitAt(int index) {
        EntryChunk upper = new EntryChunk(lane);
        for (int i = index; i < size; i++) {
            upper.append(number(i), position(i), length(i), expirationMs(i), 0, traitsWithState(i));
            if (groups != null) {
                upper.setGroup(i - index, groups[i]);
            }
            EntryState state = state(i);
            if (state == EntryState.DELAYED) {
                upper.delay(i - index, duesMs[i]);
            }
            upper.setTraits(i - index, traitsWithState(i));
            if (state == EntryState.GONE) {
                upper.liveCount--;
                upper.keptLength -= share(i);
            } else {
                liveCount--;
                keptLength -= share(i);
            }
        }
        size = index;
        return upper;
    }

    /** Index of the entry with this number, or a negative value from which the place for it follows as in a binary search. */
    int indexOf(long number) {
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = number(middle);
            if (found == number) {
                return middle;
            } else if (found < number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Index of the first entry with a number greater than this, the size if there is none. */
    int indexBehind(long number) {
        int at = indexOf(number);
        return at >= 0 ? at + 1 : -at - 1;
    }

    void forEachLive(EntryVisitor visitor) {
        for (int i = 0; i < size; i++) {
            if (!isGone(i)) {
                visitor.onEntry(this, i);
            }
        }
    }

    EntryState state(int index) {
        return EntryTraits.state(traitsWithState(index));
    }

    /** Whether the message is no longer there. */
    public boolean isGone(int index) {
        return state(index) == EntryState.GONE;
    }

    /** Whether the message is handed out, so that only its consumer may settle it. */
    public boolean isInFlight(int index) {
        return state(index) == EntryState.LOCKED;
    }

    void changeState(int index, EntryState next) {
        EntryState state = state(index);
        if (!state.permits(next)) {
            throw new IllegalStateException("entry state: number=" + number(index) + " from=" + state + " to=" + next);
        }
        setTraits(index, EntryTraits.withState(traitsWithState(index), next));
        if (next == EntryState.GONE) {
            liveCount--;
            keptLength -= share(index);
        }
    }

    /** Lets an entry wait. */
    void delay(int index, long dueMs) {
        changeState(index, EntryState.DELAYED);
        if (duesMs == null) {
            duesMs = new long[capacity()];
        }
        duesMs[index] = dueMs;
    }

    /** Moves the expiration of an entry that has one. */
    void expireLater(int index, long expirationMs) {
        expirationsMs[index] = expirationMs;
    }

    /** Recovery: the message came back, having been delivered so often, and is to wait if a time is given. */
    void restoreReturn(int index, int count, long dueMs) {
        int former = traitsWithState(index);
        int returned = EntryTraits.of(EntryTraits.shares(former), EntryTraits.isSpilled(former), count);
        setTraits(index, EntryTraits.withState(returned, EntryState.READY));
        if (dueMs != 0) {
            delay(index, dueMs);
        }
    }

    /** When something has to be done about an entry, {@link Deadlines#NEVER} if it need not. */
    long deadlineMs(int index) {
        EntryState state = state(index);
        if (state == EntryState.GONE || state == EntryState.LOCKED) {
            return Deadlines.NEVER;
        }
        long expirationMs = expirationMs(index);
        long endMs = expirationMs == 0 ? Deadlines.NEVER : expirationMs;
        return state == EntryState.DELAYED ? Math.min(endMs, duesMs[index]) : endMs;
    }

    /** Recovery: entries that were delayed until now or before are ready; how many still are delayed. */
    int releaseDue(long nowMs) {
        int count = 0;
        for (int i = 0; i < size && duesMs != null; i++) {
            if (state(i) == EntryState.DELAYED && duesMs[i] <= nowMs) {
                changeState(i, EntryState.READY);
            } else if (state(i) == EntryState.DELAYED) {
                count++;
            }
        }
        return count;
    }

    /** Whether an entry can have a deadline at all. */
    boolean hasTimes() {
        return expirationsMs != null || duesMs != null;
    }

    /** The message comes back and was delivered. */
    public void countDelivery(int index) {
        setTraits(index, EntryTraits.countDelivery(traitsWithState(index)));
    }

    /** The message is elsewhere from now on, and perhaps shared by fewer. */
    public void relocate(int index, long position, int shares) {
        boolean isLive = !isGone(index);
        keptLength -= isLive ? share(index) : 0;
        setPosition(index, position);
        int moved = EntryTraits.of(shares, EntryTraits.isSpilled(traitsWithState(index)), deliveryCount(index));
        setTraits(index, EntryTraits.withState(moved, state(index)));
        keptLength += isLive ? share(index) : 0;
    }

    /** How often the message has been delivered and come back. */
    public int deliveryCount(int index) {
        return EntryTraits.deliveryCount(traitsWithState(index));
    }

    /** See {@link EntryTraits}. */
    public int traits(int index) {
        return EntryTraits.withoutState(traitsWithState(index));
    }

    /** How much of the log this entry keeps: see {@link EntryTraits#share}. */
    public int share(int index) {
        return EntryTraits.share(length(index), traitsWithState(index));
    }

    /** The broker's number of the message. */
    public long number(int index) {
        return fields[index * FIELDS];
    }

    /** Where the message is: a position in the journal or, if negative, the complement of a handle in memory. */
    public long position(int index) {
        return fields[index * FIELDS + POSITION];
    }

    /** Length of the encoded message. */
    public int length(int index) {
        return (int) (fields[index * FIELDS + REST] >>> Integer.SIZE);
    }

    /** When the message expires, 0 for never. */
    public long expirationMs(int index) {
        return expirationsMs == null ? 0 : expirationsMs[index];
    }

    /** Whether the message has expired. */
    public boolean isExpired(int index, long nowMs) {
        long expirationMs = expirationMs(index);
        return expirationMs != 0 && expirationMs <= nowMs;
    }

    /** To which group the message belongs: see {@link EntryGroup}. */
    public long group(int index) {
        return groups == null ? EntryGroup.NONE : groups[index];
    }

    void setGroup(int index, long group) {
        if (groups == null && group != EntryGroup.NONE) {
            groups = new long[capacity()];
        }
        if (groups != null) {
            groups[index] = group;
        }
    }

    /** A branch of a distributed transaction has consumed the message, which is in flight: its group waits for the end of that. */
    public void holdGroup(int index) {
        lane.hold(this, index);
    }

    /** Undoes {@link #holdGroup} if the group is at a consumer of this session, which works on the branch again. */
    public void resumeGroup(int index, Object session) {
        lane.resume(this, index, session);
    }

    /** Whether the message came back and waits for its next delivery, before which it does not expire. */
    boolean isRetried(int index) {
        return state(index) == EntryState.DELAYED && deliveryCount(index) > 0 && !isExpired(index, duesMs[index]);
    }

    /** Until when the message is not to be delivered, 0 if it does not wait. */
    public long dueMs(int index) {
        return state(index) == EntryState.DELAYED ? duesMs[index] : 0;
    }
}
