package io.epona.broker.storage.archive;

import io.epona.broker.storage.effect.HistoryArchiveRecordEncoder;
import io.epona.broker.storage.effect.HistoryArchiveRecordEncoder.RetainedFields;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The destinations with retention, and the index of their runs: the records into which compaction packs retained
 * messages before it drops their segments. Event loop only.
 */
public final class HistoryArchive implements JournaledState {
    /** The start of a destination that no longer retains anything. */
    public static final long REMOVED = -1;

    private static final int RUNS_PER_RECORD = 64;

    /** The size of a destination's record with a usual name and number of extents. */
    private static final int RECORDED_LENGTH = 256;

    private final JournalEffectWriter effects;
    private final TreeMap<Integer, RetainedDestination> inOrder = new TreeMap<>();

    /** The same destinations, for a lookup per message that allocates nothing. */
    private final Int2ObjectHashMap<RetainedDestination> byNumber = new Int2ObjectHashMap<>();

    private final TreeMap<Long, HistoryRun> runsByPosition = new TreeMap<>();
    private long countedUpTo;

    HistoryArchive(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /** Called once, after recovery. */
    void open() {
        countedUpTo = Long.MAX_VALUE;
        for (RetainedDestination each : all()) {
            // The history cannot start before its first run. This changes the start only in a repaired journal that has
            // lost records.
            each.advanceStart(
                    each.runs().isEmpty()
                            ? 0
                            : Math.min(
                                    each.runAfter(0).after(), each.runAfter(0).last() - 1));
            countedUpTo = Math.min(countedUpTo, each.countedUpTo());
        }
    }

    public boolean isEmpty() {
        return byNumber.isEmpty();
    }

    /** The destinations in the order of their numbers. */
    public Collection<RetainedDestination> all() {
        return inOrder.values();
    }

    /** The destination with this number, or null if it retains nothing. */
    public RetainedDestination find(int destination) {
        return byNumber.get(destination);
    }

    /** The next destination after a number, or null. */
    public RetainedDestination after(int destination) {
        Map.Entry<Integer, RetainedDestination> entry = inOrder.higherEntry(destination);
        return entry == null ? null : entry.getValue();
    }

    /**
     * Starts retaining a destination's messages.
     *
     * @param start the message number after which its history is complete
     * @param emptyUpTo it has no retained message up to this number, which is at least the start
     */
    public RetainedDestination add(int destination, boolean isQueue, String name, long start, long emptyUpTo) {
        if (isEmpty() || emptyUpTo < countedUpTo) {
            all().forEach(each -> each.setCountedUpTo(countedUpTo(each)));
            countedUpTo = emptyUpTo;
        }
        RetainedDestination added = restore(destination);
        added.setName(isQueue, name);
        added.advanceStart(start);
        added.setCountedUpTo(emptyUpTo);
        record(added, effects);
        return added;
    }

    RetainedDestination restore(int destination) {
        RetainedDestination known = inOrder.computeIfAbsent(destination, RetainedDestination::new);
        byNumber.put(destination, known);
        return known;
    }

    /** The message number up to which the sizes of all destinations are counted. */
    public long countedUpTo() {
        return countedUpTo;
    }

    public void setCountedUpTo(long message) {
        countedUpTo = message;
    }

    private long countedUpTo(RetainedDestination destination) {
        return Math.max(countedUpTo, destination.countedUpTo());
    }

    /**
     * Drops the history of destinations up to their new starts, and journals that.
     *
     * @param starts for each destination a message number, or {@link #REMOVED}
     */
    public void truncate(IntArrayList destinations, LongArrayList starts) {
        for (int i = 0; i < destinations.size(); i++) {
            restoreTruncation(destinations.getInt(i), starts.getLong(i));
        }
        new HistoryArchiveRecordEncoder(effects).truncated(destinations, starts);
    }

    /** The length of a truncation record that names every destination. */
    public long maxTruncationLength() {
        return (long) (Integer.BYTES + Long.BYTES) * byNumber.size();
    }

    /** Drops the history of one destination up to a message number, and journals that. */
    public void truncate(RetainedDestination destination, long start) {
        truncate(new IntArrayList(new int[] {destination.number()}, 1, 0), new LongArrayList(new long[] {start}, 1, 0));
    }

    void restoreTruncation(int number, long start) {
        RetainedDestination destination = find(number);
        if (destination == null) {
            return;
        }
        long last = start == REMOVED ? Long.MAX_VALUE : start;
        destination.advanceStart(last);
        removeRuns(destination, 0, last);
        if (start == REMOVED) {
            byNumber.remove(number);
            inOrder.remove(number);
        }
    }

    /** Registers a journaled run, which replaces the runs in its range. */
    public void put(HistoryRun run) {
        RetainedDestination destination = restore(run.destination());
        if (run.last() > destination.start()) {
            removeRuns(destination, Math.min(run.after(), run.last() - 1), run.last());
            destination.add(run);
            runsByPosition.put(run.position(), run);
        }
    }

    private void removeRuns(RetainedDestination destination, long after, long last) {
        for (HistoryRun run = destination.runAfter(after);
                run != null && run.last() <= last;
                run = destination.runAfter(after)) {
            destination.remove(run);
            runsByPosition.remove(run.position());
        }
    }

    public boolean hasRuns() {
        return !runsByPosition.isEmpty();
    }

    /** The runs that lie before a position, in the order of the log. */
    public Collection<HistoryRun> runsBefore(long position) {
        return runsByPosition.headMap(position).values();
    }

    private void record(RetainedDestination destination, JournalEffectWriter journalEffectWriter) {
        write(destination, journalEffectWriter);
        destination.onRecorded(journalEffectWriter.lastPosition(), countedUpTo(destination));
    }

    private void write(RetainedDestination destination, JournalEffectWriter journalEffectWriter) {
        LongArrayList extents = new LongArrayList();
        for (RetainedSizeHistogram.Extent extent : destination.sizes().extents()) {
            extents.addLong(extent.first());
            extents.addLong(extent.last());
            extents.addLong(extent.bytes());
        }
        RetainedFields fields = new RetainedFields(
                destination.number(),
                destination.isQueue(),
                destination.name(),
                destination.start(),
                countedUpTo(destination));
        new HistoryArchiveRecordEncoder(journalEffectWriter).retained(fields, extents);
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        for (RetainedDestination destination : all()) {
            statements.add(journalEffectWriter -> {
                if (find(destination.number()) == destination) {
                    write(destination, journalEffectWriter);
                }
            });
            addIndexSteps(destination, statements);
        }
        return statements;
    }

    /**
     * Adds checkpoint steps that each write the runs of one range, as they are when the step executes. Runs are merged
     * but never split, so a range cannot have gained any by then.
     */
    private static void addIndexSteps(RetainedDestination destination, List<Consumer<JournalEffectWriter>> statements) {
        long previous = 0;
        int count = 0;
        for (long last : destination.runs().keySet()) {
            if (++count % RUNS_PER_RECORD == 0 || count == destination.runs().size()) {
                Collection<HistoryRun> runs =
                        destination.runs().subMap(previous, false, last, true).values();
                statements.add(journalEffectWriter -> writeIndex(destination.number(), runs, journalEffectWriter));
                previous = last;
            }
        }
    }

    private static void writeIndex(
            int destination, Collection<HistoryRun> runs, JournalEffectWriter journalEffectWriter) {
        LongArrayList values = new LongArrayList();
        for (HistoryRun run : runs) {
            values.addLong(run.after());
            values.addLong(run.last());
            values.addLong(run.position());
            values.addLong(run.length());
        }
        if (!values.isEmpty()) {
            new HistoryArchiveRecordEncoder(journalEffectWriter).indexed(destination, values);
        }
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter writer, RewriteBudget budget) {
        for (RetainedDestination destination : all()) {
            if (destination.recordedAt() < position) {
                if (!budget.admits(to -> write(destination, to))) {
                    return;
                }
                record(destination, writer);
            }
        }
    }

    @Override
    public long recordedLength() {
        return (long) RECORDED_LENGTH * byNumber.size();
    }
}
