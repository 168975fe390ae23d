package io.epona.broker.storage.producer;

import io.epona.broker.effects.DuplicateIdsAddedDecoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.shard.ShardMap;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.IntHashSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The duplicate windows of the destinations that have received messages with an application's id. Event loop only.
 *
 * <p>All windows together hold a limited number of ids. Beyond it, the longest windows are cut to a common length, so a
 * destination never loses an id to one that holds more. Cuts are journaled, so that recovery and followers arrive at
 * the same windows. With a lower limit than the journal's writer had, they cut further by themselves.
 *
 * <p>A move's target also keeps the <em>undecided</em> ids of each source, which that shard's open transactions have
 * sent. They are windows too, with negative numbers, so they are journaled and limited in the same way.
 */
public final class DuplicateIdStore implements JournaledState {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DuplicateIdStore.class);

    /** A cut visits all windows, so it makes room for this fraction of the limit, up to {@link #MAX_ROOM} ids. */
    private static final int ROOM_PARTS = 64;

    private static final int MAX_ROOM = 16_384;

    /**
     * A checkpoint is written over time, so its replay may hold more ids than the broker ever did at once. Recovery
     * tolerates this fraction of the limit, and {@link #MIN_REPLAY_EXCESS} ids, until it ends.
     */
    private static final int REPLAY_EXCESS_PARTS = 4;

    private static final int MIN_REPLAY_EXCESS = 1_024;

    private final Int2ObjectHashMap<DuplicateWindow> windows = new Int2ObjectHashMap<>();
    /** The numbers of the windows of undecided ids, most of which are empty. */
    private final IntHashSet undecided = new IntHashSet();

    private long limit = Integer.MAX_VALUE;
    /** The ids in all windows. */
    private long idCount;

    /** A cut to this length or less is logged. */
    private int loggedLength = Integer.MAX_VALUE;

    /** Sets how many ids all windows hold together. Called before recovery. */
    public void setLimit(int ids) {
        limit = ids;
    }

    private DuplicateWindow window(int destination) {
        if (destination < 0) {
            undecided.add(destination);
        }
        return windows.computeIfAbsent(destination, _ -> new DuplicateWindow(destination));
    }

    /**
     * Adds an id to the window of a queue or topic. {@link #record} must follow in the same record group.
     *
     * @param isPersistent whether the id survives a restart
     * @param capacity the destination's setting
     * @return false for a duplicate
     */
    public boolean add(int destination, UUID id, boolean isPersistent, int capacity, JournalEffectWriter effects) {
        effects.requireGroup();
        DuplicateWindow window = window(destination);
        int before = window.size();
        boolean isNew = window.add(id, isPersistent, capacity);
        idCount += window.size() - before;
        if (idCount > limit) {
            cutLongest().forEach(each -> each.record(effects));
        }
        return isNew;
    }

    /** See {@link DuplicateWindow#record}. */
    public void record(int destination, JournalEffectWriter effects) {
        window(destination).record(effects);
    }

    /** Makes room below the limit, and returns the windows that have lost ids. */
    private List<DuplicateWindow> cutLongest() {
        int length = commonLength(limit - Math.min(limit / ROOM_PARTS, MAX_ROOM));
        List<DuplicateWindow> cut = new ArrayList<>();
        for (DuplicateWindow window : windows.values()) {
            if (window.size() > length) {
                trim(window, length);
                cut.add(window);
            }
        }
        if (length <= loggedLength && !cut.isEmpty()) {
            loggedLength = length / 2;
            LOGGER.warn(
                    "duplicate ids fill their quarter of the heap budget, the longest windows are shortened:"
                            + " effectiveWindow={} destinations={} idLimit={} setting=limits.heap",
                    length,
                    cut.size(),
                    limit);
        }
        return cut;
    }

    /** The greatest length, at least 1, at which all windows together hold no more than so many ids. */
    private int commonLength(long total) {
        int[] sizes = windows.values().stream()
                .mapToInt(DuplicateWindow::size)
                .sorted()
                .toArray();
        long left = total;
        int shorter = 0;
        while (shorter < sizes.length - 1 && sizes[shorter] <= left / (sizes.length - shorter)) {
            left -= sizes[shorter++];
        }
        return (int) Math.max(1, left / (sizes.length - shorter));
    }

    private boolean trim(DuplicateWindow window, int length) {
        int before = window.size();
        boolean isTrimmed = window.trim(length);
        idCount -= before - window.size();
        return isTrimmed;
    }

    /** Applies a new setting at once, so that a lower one frees the heap even if no message can be sent. */
    public void resize(int destination, int capacity, JournalEffectWriter effects) {
        DuplicateWindow window = windows.get(destination);
        if (window != null && trim(window, capacity)) {
            window.record(effects);
            logNextCutIfRelieved();
        }
    }

    /** Drops the window of a deleted destination. */
    public void forget(int destination) {
        drop(destination);
        for (int source = 0; source < ShardMap.MAX_SHARDS; source++) {
            if (undecided.remove(undecidedWindow(destination, source))) {
                drop(undecidedWindow(destination, source));
            }
        }
    }

    private void drop(int destination) {
        DuplicateWindow window = windows.remove(destination);
        if (window != null) {
            idCount -= window.size();
            logNextCutIfRelieved();
        }
    }

    private void logNextCutIfRelieved() {
        if (idCount <= limit / 2) {
            loggedLength = Integer.MAX_VALUE;
        }
    }

    /** Whether a destination remembers an id. */
    public boolean contains(int destination, UUID id) {
        return windows.containsKey(destination) && windows.get(destination).contains(id);
    }

    private static int undecidedWindow(int destination, int source) {
        return Integer.MIN_VALUE | destination * ShardMap.MAX_SHARDS + source;
    }

    /** Replaces a source's undecided ids, within the caller's record group. */
    public void setUndecided(int destination, int source, List<UUID> ids, JournalEffectWriter effects) {
        int number = undecidedWindow(destination, source);
        resize(number, 0, effects);
        if (!ids.isEmpty()) {
            ids.forEach(id -> add(number, id, true, ids.size(), effects));
            record(number, effects);
        }
    }

    /** Forgets the undecided ids of all sources. */
    public void clearUndecided(JournalEffectWriter effects) {
        undecided.forEachInt(number -> resize(number, 0, effects));
    }

    public boolean hasUndecided() {
        for (IntHashSet.IntIterator each = undecided.iterator(); each.hasNext(); ) {
            if (idCount(each.nextValue()) > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether it depends on the outcome of a source's transaction if a message with this id is a duplicate.
     *
     * @param id that of a message, or one of the {@link #latest} of a window
     */
    public boolean isUndecided(int destination, UUID id) {
        for (int source = 0; source < ShardMap.MAX_SHARDS; source++) {
            int window = undecidedWindow(destination, source);
            if (contains(window, id) || contains(window, DuplicateWindow.otherForm(id))) {
                return !contains(destination, id);
            }
        }
        return false;
    }

    /** Up to so many of a destination's latest ids, oldest first. */
    public List<UUID> latest(int destination, int count) {
        return windows.containsKey(destination) ? windows.get(destination).latest(count) : List.of();
    }

    /** How many ids a destination remembers. */
    public int idCount(int destination) {
        DuplicateWindow window = windows.get(destination);
        return window == null ? 0 : window.size();
    }

    /**
     * Within how many of a destination's latest ids a repeat is recognized: its setting, unless it has forgotten some
     * of those.
     */
    public int effectiveWindow(int destination, int capacity) {
        DuplicateWindow window = windows.get(destination);
        return window == null || !window.hasForgotten() ? capacity : Math.min(capacity, window.size());
    }

    /** Counts the windows against the heap budget. */
    public void count(HeapBudget.Tally tally) {
        windows.values().forEach(window -> tally.add(window.heapBytes()));
    }

    /** Adds ids during recovery. */
    public void restore(DuplicateIdsAddedDecoder effect, long position) {
        DuplicateWindow window = window((int) effect.destination());
        int before = window.size();
        window.restore(effect, position);
        idCount += window.size() - before;
        if (idCount > limit + Math.max(limit / REPLAY_EXCESS_PARTS, MIN_REPLAY_EXCESS)) {
            cutLongest();
        }
    }

    /** Applies the limit exactly. The next record of each window journals its cut, so a start writes nothing. */
    public void finishRecovery() {
        if (idCount > limit) {
            cutLongest();
        }
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> steps = new ArrayList<>();
        windows.values().forEach(window -> steps.addAll(window.checkpointSteps()));
        return steps;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        for (Iterator<DuplicateWindow> each = windows.values().iterator(); each.hasNext() && !budget.hasRefused(); ) {
            each.next().rewriteBefore(position, effects, budget);
        }
    }

    @Override
    public long recordedLength() {
        return idCount * DuplicateIdsAddedDecoder.IdsDecoder.sbeBlockLength();
    }
}
