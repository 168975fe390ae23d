package io.epona.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a {@link ModelStore} held after each group, and how much of that was confirmed. Thread-safe. */
final class ModelHistory {
    private final List<Group> groups = new ArrayList<>();
    private final TreeSet<Long> syncedFlushes = new TreeSet<>();
    private long flushedPosition;

    /** The store's contents at a log end position. */
    record Group(long end, TreeMap<Long, ModelStore.Value> values) {}

    /** Restarts the history from the recovered state. */
    synchronized void reset(long end, TreeMap<Long, ModelStore.Value> values) {
        groups.clear();
        syncedFlushes.clear();
        groups.add(new Group(end, new TreeMap<>(values)));
        syncedFlushes.add(end);
        flushedPosition = end;
    }

    /** Owner thread: a group has been appended but not yet flushed. */
    synchronized void add(long end, TreeMap<Long, ModelStore.Value> values) {
        groups.add(new Group(end, new TreeMap<>(values)));
    }

    /** Owner thread: called before flushing up to the last group. */
    synchronized void flush(DurabilityLevel level) {
        long end = groups.getLast().end;
        // Data flushed earlier at a lower level may legitimately be reported as durable already.
        if (level == DurabilityLevel.FSYNC && end > flushedPosition) {
            syncedFlushes.add(end);
        }
        flushedPosition = end;
    }

    /** The position up to which the log must survive a power loss now. */
    synchronized long confirmedPosition(Journal journal) {
        Long flushed = syncedFlushes.floor(journal.durablePosition());
        return Math.max(journal.syncedPosition(), flushed == null ? 0 : flushed);
    }

    /** Checks that the recovered state equals some past state at or after the confirmed position. */
    synchronized void verify(long recoveredEnd, long confirmedPosition, TreeMap<Long, ModelStore.Value> values) {
        if (recoveredEnd < confirmedPosition) {
            throw new AssertionError("lost: confirmed=" + confirmedPosition + " recovered=" + recoveredEnd);
        }
        Group expected = groups.getFirst();
        for (Group group : groups) {
            if (group.end <= recoveredEnd) {
                expected = group;
            }
        }
        if (!expected.values.equals(values)) {
            throw new AssertionError("differs: recoveredEnd=" + recoveredEnd + " groupEnd=" + expected.end
                    + " expected=" + expected.values + " found=" + values);
        }
    }
}
