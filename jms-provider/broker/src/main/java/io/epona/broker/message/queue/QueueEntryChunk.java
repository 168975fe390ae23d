package io.epona.broker.message.queue;

import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import java.util.function.IntConsumer;

/**
 * Consecutive entries of a lane, with their states and totals. {@link EntryColumns} stores the values.
 *
 * <p>A chunk and an index identify an entry until the {@link SparseChunkCompactor} runs next. A {@link #handle} does so
 * until the entry is removed: it holds the entry's <i>slot</i>, the index that it would have without compaction.
 * Entries are inserted in the middle of a chunk only during recovery or a seek, when no handles exist.
 *
 * <p>A chunk waits in a {@link DeadlineHeap} for the earliest due time or expiration of its entries, so a delayed or
 * expiring message needs no object or timer of its own.
 *
 * <p>The {@link QueuePager} may drop the columns. Methods that take an index page them in, which may block; so each
 * reads them through {@link #load}, and writes them after {@link #modify}.
 */
public final class QueueEntryChunk extends DeadlineHeap.Node {
    /** The number of slots that a handle can address. */
    public static final int CAPACITY = 512;

    static final int PAGES_AHEAD = 2;

    private static final int SLOT_MASK = CAPACITY - 1;
    private static final int INITIAL_CAPACITY = 4;

    private final QueuePriorityLane lane;
    /** Null while the chunk is paged out. */
    private EntryColumns columns;

    /** Null unless the page file has the current entries. */
    private ChunkPage page;

    /** False while the arrays have their first size, which is not worth a page, and if the queue is not paged. */
    private boolean isPageable;

    private int cachedBytes;

    /** How many slots belong to entries that compaction has dropped. */
    private short compactedCount;

    private boolean isListedAsSparse;
    private int size;
    private int liveCount;
    /** Advances by {@link #CAPACITY} whenever the slots are reused; never negative. */
    private int generation;
    /** Journal bytes retained by the live entries. */
    private long retainedBytes;

    private long lowestPosition = Long.MAX_VALUE;

    private long highestPosition = Long.MIN_VALUE;

    QueueEntryChunk(QueuePriorityLane lane) {
        this(lane, INITIAL_CAPACITY);
    }

    /** @param lane null for a temporary chunk, which must not outgrow its capacity */
    QueueEntryChunk(QueuePriorityLane lane, int capacity) {
        this.lane = lane;
        columns = new EntryColumns(capacity);
    }

    /** Creates a chunk that is paged out. All entries of the page must be live. */
    QueueEntryChunk(QueuePriorityLane lane, ChunkPage page) {
        this.lane = lane;
        size = page.summary().count();
        liveCount = size;
        retainedBytes = page.summary().retainedBytes();
        isPageable = true;
        pageOut(page);
    }

    /** Null if the queue is not paged. */
    QueuePriorityLane.Pager pager() {
        return lane.pager();
    }

    /** Whether access to an entry would read the page file. */
    public boolean isPagedOut() {
        return columns == null;
    }

    /**
     * Whether the entries can be accessed without waiting for the disk. If not, starts to load them, and the caller may
     * {@linkplain io.epona.journal.JournalReads#park park}. Whoever walks over many chunks asks this first.
     */
    public boolean fetch() {
        return fetch(PAGES_AHEAD);
    }

    /** Like {@link #fetch()}, and reads this many following pages ahead, or preceding ones if it is negative. */
    public boolean fetch(int aheadCount) {
        return !isPagedOut() || pager().fetch(this, aheadCount);
    }

    /** Null unless the page file has the current entries. */
    ChunkPage page() {
        return page;
    }

    /** The chunk's share of the queue cache. */
    int cachedBytes() {
        return cachedBytes;
    }

    void setCachedBytes(int bytes) {
        cachedBytes = bytes;
    }

    /** Drops the columns; the given page must hold the same entries. */
    void pageOut(ChunkPage current) {
        page = current;
        columns = null;
        cachedBytes = 0;
        lowestPosition = current.summary().lowestPosition();
        highestPosition = current.summary().highestPosition();
    }

    /**
     * Schedules a task to run when this paged-out chunk is next paged in, before anyone else sees an entry. The task
     * must not use another chunk. It does not run if the queue is deleted first.
     */
    public void deferUntilPagedIn(Runnable task) {
        assert isPagedOut();
        page.defer(task);
    }

    /** Takes the columns that were decoded from this chunk's page. */
    void pageIn(EntryColumns decoded) {
        columns = decoded;
    }

    /** Returns the columns, after paging them in if necessary. */
    EntryColumns load() {
        if (columns == null) {
            pager().pageIn(this);
        }
        return columns;
    }

    /** Prepares a change: pages the columns in, and frees the page, which is about to be out of date. */
    private void modify() {
        if (page != null) {
            load();
            freePage();
        }
    }

    private void freePage() {
        if (page != null) {
            pager().free(page);
            page = null;
        }
    }

    private void updateCache() {
        if (isPageable) {
            pager().onChanged(this);
        }
    }

    /** The number of slots that have been used. */
    int slotCount() {
        return size + compactedCount;
    }

    /** The number of entries, including removed ones. */
    public int size() {
        return size;
    }

    /** The number of entries that have not been removed. */
    public int liveCount() {
        return liveCount;
    }

    /** Journal bytes retained by the live entries: the sum of {@link #share}. */
    public long retainedBytes() {
        return retainedBytes;
    }

    /** A lower bound of the live entries' positions; exact while the chunk is paged out. */
    public long lowestPosition() {
        return lowestPosition;
    }

    /** An upper bound of the live entries' positions. */
    public long highestPosition() {
        return highestPosition;
    }

    /** The priority of its messages. */
    public int priority() {
        return lane.priority();
    }

    QueuePriorityLane lane() {
        return lane;
    }

    /** Whether the {@link SparseChunkCompactor} has listed this chunk. */
    boolean isListedAsSparse() {
        return isListedAsSparse;
    }

    void setListedAsSparse(boolean isListed) {
        isListedAsSparse = isListed;
    }

    long firstNumber() {
        return isPagedOut() ? page.summary().firstNumber() : columns.number(0);
    }

    /** The number of the last entry, even if that was removed. */
    public long lastNumber() {
        return isPagedOut() ? page.summary().lastNumber() : columns.number(size - 1);
    }

    /** Consumers are served between the releases of two chunks, so those with one due time must keep their order. */
    @Override
    protected long rank() {
        return size == 0 ? 0 : lastNumber();
    }

    void append(long number, long position, int length, long expirationMs, long dueMs, int newTraits) {
        assert size == 0 || lastNumber() < number : "message numbers must increase";
        insert(size, number, position, length, expirationMs, newTraits);
        if (dueMs != 0) {
            delay(size - 1, dueMs);
        }
    }

    /** Returns a non-negative reference to an entry, for callers that keep it beyond the current call. */
    public int handle(int index) {
        int slot = load().slot(index);
        return generation | slot;
    }

    /**
     * Returns the index of the entry that a {@link #handle} refers to.
     *
     * @throws IllegalStateException if the entry was removed, even if its slot has been reused
     */
    public int resolve(int handle) {
        int index = load().indexOfSlot(handle & SLOT_MASK, size);
        if ((handle & ~SLOT_MASK) != generation || index < 0 || isGone(index)) {
            throw new IllegalStateException(
                    "stale reference to a removed queue entry: handle=" + handle + " generation=" + generation);
        }
        return index;
    }

    /** Marks all entries as removed because the queue was deleted. */
    public void retire() {
        if (isPagedOut()) {
            // There is no need to read the entries: without slots, every handle is stale.
            freePage();
            columns = new EntryColumns(1);
            liveCount = 0;
            retainedBytes = 0;
            clear();
        }
        forEachLive(index -> changeState(index, QueueEntryState.GONE));
    }

    /** Resets the chunk for reuse. All entries must have been removed. */
    void clear() {
        assert liveCount == 0 && retainedBytes == 0 : "chunk has live entries";
        resetSlots();
        size = 0;
        lowestPosition = Long.MAX_VALUE;
        highestPosition = Long.MIN_VALUE;
    }

    /** Gives each entry its index as its slot, which invalidates all handles. */
    void resetSlots() {
        modify();
        generation = generation + CAPACITY & Integer.MAX_VALUE;
        columns.setSlots(null);
        compactedCount = 0;
    }

    /** Inserts a ready entry before the one at an index. The chunk must have a free slot. */
    void insert(int index, long number, long position, int length, long expirationMs, int newTraits) {
        modify();
        boolean isGrowing = size == columns.capacity();
        if (isGrowing) {
            resize(Math.min(CAPACITY, size * 2));
        }
        if (columns.hasSlots()) {
            assert index == size : "slots must be reset before an insertion in the middle";
            columns.setSlot(index, slotCount());
        } else if (index < size) {
            columns.move(index, index + 1, size - index);
        }
        columns.setNumber(index, number);
        setReady(index, position, length, newTraits);
        setExpiration(index, expirationMs);
        setGroup(index, MessageGroupKey.NONE);
        size++;
        liveCount++;
        retainedBytes += share(index);
        if (isGrowing || liveCount == 1) {
            updateCache();
        }
    }

    /**
     * Drops the removed entries and frees their memory. Handles stay valid, indexes do not. The last entry stays, so
     * that {@link #lastNumber} never decreases.
     */
    void compact() {
        modify();
        short[] keptSlots = new short[liveCount + 1];
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (!isGone(i) || i == size - 1) {
                keptSlots[kept] = (short) columns.slot(i);
                columns.move(i, kept++, 1);
            }
        }
        compactedCount = (short) (slotCount() - kept);
        size = kept;
        columns.setSlots(keptSlots);
        resize(kept);
        updateCache();
    }

    /** Heap size of the arrays of a resident chunk. */
    int arrayBytes() {
        return columns.arrayBytes();
    }

    /** Sets an entry's position, length and traits, and marks it ready. */
    private void setReady(int index, long position, int length, int newTraits) {
        setPosition(index, position);
        columns.setLengthAndTraits(index, length, QueueEntryAttributes.withState(newTraits, QueueEntryState.READY));
    }

    private void setPosition(int index, long position) {
        columns.setPosition(index, position);
        lowestPosition = Math.min(lowestPosition, position);
        highestPosition = Math.max(highestPosition, position);
    }

    private int traitsWithState(int index) {
        return load().traitsWithState(index);
    }

    private void setTraits(int index, int newTraits) {
        modify();
        columns.setTraitsWithState(index, newTraits);
    }

    private void resize(int capacity) {
        isPageable = pager() != null;
        columns.resize(capacity);
    }

    /** Overwrites an entry, even a removed one, and makes it ready. For {@link QueueRecovery}. */
    void overwrite(int index, long position, int length, int newTraits) {
        modify();
        if (isGone(index)) {
            liveCount++;
            updateCache();
        } else {
            retainedBytes -= share(index);
        }
        setReady(index, position, length, newTraits);
        retainedBytes += share(index);
    }

    /** Uses up the free slots, so that the next message starts a new chunk. */
    void seal() {
        compactedCount = (short) (CAPACITY - size);
    }

    /** Moves the entries from an index on to a new chunk, which invalidates their handles. */
    QueueEntryChunk split(int from) {
        modify();
        QueueEntryChunk upper = new QueueEntryChunk(lane);
        upper.size = size - from;
        upper.columns.copyFrom(columns, from, upper.size);
        upper.forEachLive(index -> {
            upper.setPosition(index, upper.position(index));
            upper.liveCount++;
            upper.retainedBytes += upper.share(index);
        });
        liveCount -= upper.liveCount;
        retainedBytes -= upper.retainedBytes;
        size = from;
        resize(from);
        updateCache();
        upper.isPageable = isPageable;
        upper.updateCache();
        return upper;
    }

    /** The index of the entry with this number, or {@code -(insertion point) - 1} if there is none. */
    int indexOf(long number) {
        if (isPagedOut() && (number < firstNumber() || number > lastNumber())) {
            return number < firstNumber() ? -1 : -size - 1;
        }
        return load().indexOfNumber(number, size);
    }

    /** The index of the first entry with a greater number, or the size if there is none. */
    public int indexAfter(long number) {
        int at = indexOf(number);
        return at >= 0 ? at + 1 : -at - 1;
    }

    /** Visits the indexes of the entries that have not been removed. */
    public void forEachLive(IntConsumer visitor) {
        for (int i = 0; i < size; i++) {
            if (!isGone(i)) {
                visitor.accept(i);
            }
        }
    }

    QueueEntryState state(int index) {
        return QueueEntryAttributes.state(traitsWithState(index));
    }

    /** Whether the entry has been removed. */
    public boolean isGone(int index) {
        return state(index) == QueueEntryState.GONE;
    }

    /** Whether the message is delivered and unacknowledged, so that only its consumer may settle it. */
    public boolean isInFlight(int index) {
        return state(index) == QueueEntryState.LOCKED;
    }

    void changeState(int index, QueueEntryState next) {
        QueueEntryState state = state(index);
        if (!state.permits(next)) {
            throw new IllegalStateException("entry state: number=" + number(index) + " from=" + state + " to=" + next);
        }
        setTraits(index, QueueEntryAttributes.withState(traitsWithState(index), next));
        if (next == QueueEntryState.GONE) {
            liveCount--;
            retainedBytes -= share(index);
            if (liveCount == 0) {
                updateCache();
            }
        }
    }

    void delay(int index, long dueMs) {
        assert dueMs != 0;
        changeState(index, QueueEntryState.DELAYED);
        if (columns.setDueMs(index, dueMs)) {
            updateCache();
        }
    }

    void setExpiration(int index, long expirationMs) {
        if (expirationMs != expirationMs(index)) {
            modify();
            if (columns.setExpirationMs(index, expirationMs)) {
                updateCache();
            }
        }
    }

    /** When an entry becomes due or expires, or {@link DeadlineHeap#NEVER}. */
    long deadlineMs(int index) {
        return state(index).deadlineMs(expirationMs(index), dueMs(index));
    }

    /** Whether any entry can have a deadline. */
    boolean mayHaveDeadlines() {
        return load().hasDeadlines();
    }

    /** See {@link DeliveryHistory}. The {@link #traits} have only its count. */
    public int history(int index) {
        return DeliveryHistory.of(deliveryCount(index), load().isFirstUncounted(index));
    }

    public void setHistory(int index, int history) {
        int counted = QueueEntryAttributes.withDeliveryCount(traits(index), DeliveryHistory.count(history));
        setTraits(index, QueueEntryAttributes.withState(counted, state(index)));
        columns.setFirstUncounted(index, DeliveryHistory.isFirstUncounted(history));
    }

    /** Leaves an entry out of checkpoints and relocation records. Its message stays readable in the journal. */
    public void setSpilled(int index) {
        setTraits(index, QueueEntryAttributes.asSpilled(traitsWithState(index)));
    }

    /** Updates an entry whose message was moved, and may now be shared by fewer queues. */
    public void relocate(int index, long position, int shares) {
        modify();
        boolean isLive = !isGone(index);
        retainedBytes -= isLive ? share(index) : 0;
        setPosition(index, position);
        int moved = QueueEntryAttributes.of(
                shares, QueueEntryAttributes.isSpilled(traitsWithState(index)), deliveryCount(index));
        setTraits(index, QueueEntryAttributes.withState(moved, state(index)));
        retainedBytes += isLive ? share(index) : 0;
    }

    /** How often the message has been delivered and requeued. */
    public int deliveryCount(int index) {
        return QueueEntryAttributes.deliveryCount(traitsWithState(index));
    }

    /** See {@link QueueEntryAttributes}. */
    public int traits(int index) {
        return QueueEntryAttributes.withoutState(traitsWithState(index));
    }

    /** Journal bytes retained by this entry: see {@link QueueEntryAttributes#share}. */
    public int share(int index) {
        return QueueEntryAttributes.share(length(index), traitsWithState(index));
    }

    /** The message number, assigned by the broker. */
    public long number(int index) {
        return load().number(index);
    }

    /** The message's journal position or, if negative, the complement of its memory handle. */
    public long position(int index) {
        return load().position(index);
    }

    /**
     * Whether an entry exists, and may be in one {@linkplain ConsumerDeliverySender#deliver run} with the previous one.
     */
    boolean continuesRun(int index) {
        return index < size
                && number(index) == number(index - 1) + 1
                && (position(index) < 0 ? position(index - 1) < 0 : position(index) == position(index - 1))
                && deliveryCount(index) == deliveryCount(index - 1);
    }

    /** Length of the encoded message. */
    public int length(int index) {
        return load().length(index);
    }

    /** The expiration time, or 0 for never. */
    public long expirationMs(int index) {
        return load().expirationMs(index);
    }

    /** Whether the message has expired. */
    public boolean isExpired(int index, long nowMs) {
        long expirationMs = expirationMs(index);
        return expirationMs != 0 && expirationMs <= nowMs;
    }

    /** The message's group: see {@link MessageGroupKey}. */
    public long group(int index) {
        return load().group(index);
    }

    void setGroup(int index, long group) {
        if (group != group(index)) {
            modify();
            if (columns.setGroup(index, group)) {
                updateCache();
            }
        }
    }

    /** Blocks the group of an in-flight message until the XA branch that consumed the message completes. */
    public void holdGroup(int index) {
        lane.hold(this, index);
    }

    /** Undoes {@link #holdGroup} if the group's owner belongs to this session, which has resumed the XA branch. */
    public void resumeGroup(int index, Object session) {
        lane.resume(this, index, session);
    }

    /** The earliest delivery time, or 0 if the message is not delayed. */
    public long dueMs(int index) {
        return state(index) == QueueEntryState.DELAYED ? columns.dueMs(index) : 0;
    }
}
