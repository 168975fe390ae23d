package io.epona.broker.storage.index;

import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.index.JournalSegmentIndex.IndexMatches;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.job.JobRetry;
import io.epona.logging.AsyncLogger;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The log and its segment indexes. Builds missing indexes one at a time, newest first, and deletes those of dropped
 * segments. A segment without an index is scanned. If older indexed segments are retained, the active segment gets a
 * partial index, which is rebuilt as it grows. Event loop only.
 */
public final class IndexedJournal implements Closeable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(IndexedJournal.class);

    /**
     * Most logs that are consumed as they grow drop their segments within this time and need no index;
     * {@link SegmentIndexingDelay} handles the others.
     */
    private static final long INDEXING_DELAY_MS = 2_000;

    /** With space for fewer segments, an index would take disk space that messages need. */
    private static final int FREE_SEGMENTS = 4;

    /** The active segment is reindexed once this fraction of a segment is not covered. */
    private static final int NEW_PARTS = 4;

    /** A log is quiet if it grows by less than this fraction of a segment within {@link #INDEXING_DELAY_MS}. */
    private static final int QUIET_PARTS = 64;

    private static final long UNKNOWN = -1;

    private final Journal journal;
    private final Supplier<List<String>> declared;
    private final BrokerEventLoop loop;
    private final SegmentIndexingDelay delay;
    private final JournalReaderPins pins;
    private final JobRetry retry;
    /** Null while indexing is disabled. */
    private StorageDirectory storageDirectory;

    private SegmentIndexThread thread;
    private LongConsumer onDamage = _ -> {};
    private final TreeMap<Long, BuiltIndex> indexed = new TreeMap<>();
    /** The bases of finished segments whose index is missing or covers other properties. */
    private final TreeSet<Long> missing = new TreeSet<>();

    /** The bases of the segments whose index could not be written. They count as missing again after a pause. */
    private final TreeSet<Long> failed = new TreeSet<>();

    private BrokerEventLoop.Timer retryTimer = () -> {};
    private List<String> properties = List.of();
    private long oldest;
    private long newest = UNKNOWN;
    private long newestEnd;
    /** The segment that has a partial index, null if there is none. */
    private JournalSegment partiallyIndexed;

    private long partialEnd;
    /** There is nothing new to index before the log reaches this position. */
    private long nextEnd;

    private boolean isBusy;
    private boolean isScheduled;
    private long lastBackupMs;

    /** An existing index. */
    private record BuiltIndex(String segmentFile, List<String> properties) {}

    /**
     * @param declared supplies the properties that destinations declare as indexed; returns the same list until they
     *     change
     */
    public IndexedJournal(Journal journal, Supplier<List<String>> declared, BrokerEventLoop loop) {
        this.journal = journal;
        this.declared = declared;
        this.loop = loop;
        this.delay = new SegmentIndexingDelay(loop);
        this.retry = journal.jobs().newRetry("index");
        this.pins = new JournalReaderPins(this, loop);
    }

    public Journal journal() {
        return journal;
    }

    /**
     * Sets the listener that receives the positions of intact records with damaged messages; the journal reports other
     * damage.
     */
    public void onDamage(LongConsumer listener) {
        onDamage = listener;
    }

    /** Reports damage that a reader has found without a scan. */
    public void reportDamage(long position) {
        onDamage.accept(position);
    }

    /** Enables indexing. Called before the event loop starts. */
    public void open(Path directory) {
        storageDirectory = new FileSystemDirectory(directory);
        thread = new SegmentIndexThread(storageDirectory);
    }

    /** The index query for a selector, or null if indexes cannot help. */
    public MessageIndexQuery queryFor(MessageSelector selector) {
        return storageDirectory == null ? null : MessageIndexQuery.of(selector, properties);
    }

    /** The pins through which readers retain and scan the log. */
    public JournalReaderPins pins() {
        return pins;
    }

    /** Records that a client has a complete copy of the log as of this time. */
    public void onBackedUp(long timeMs) {
        lastBackupMs = Math.max(lastBackupMs, timeMs);
    }

    /** The time of the latest backup that was completed since the log was opened; 0 if there was none. */
    public long lastBackupMs() {
        return lastBackupMs;
    }

    /** Runs a reader's next step: once the read that it awaits has ended, or else after the tasks that are due. */
    public void continueWith(JournalReadBudget budget, Runnable step) {
        if (budget.isAwaitingRead()) {
            journal.reads().park(step);
        } else {
            loop.schedule(0, step);
        }
    }

    IndexedJournalScan walk(long position, long limit, MessageIndexQuery query) {
        return new IndexedJournalScan(journal, this::find, onDamage, position, limit, query);
    }

    /** Creates a filter that rules out messages for a selector without reading them. */
    public SelectorIndexPrefilter prefilterFor(MessageSelector selector) {
        return new SelectorIndexPrefilter(this, selector);
    }

    boolean hasIndexes() {
        return !indexed.isEmpty();
    }

    /** Starts to query the index of a segment, if it has one. */
    IndexLookup find(JournalSegment segment, MessageIndexQuery query) {
        IndexLookup lookup = new IndexLookup(segment);
        boolean isWhole = indexed.containsKey(segment.basePosition());
        if (isWhole || hasPartialIndex(segment.basePosition())) {
            lookup.start(journal.reads(), () -> read(segment, query, isWhole), cause -> rebuild(segment, cause));
        }
        return lookup;
    }

    /** Runs on a reader thread. */
    private IndexMatches read(JournalSegment segment, MessageIndexQuery query, boolean isWhole) throws IOException {
        try (JournalSegmentIndex index = JournalSegmentIndex.open(storageDirectory, segment.file(), null)) {
            IndexMatches matches = index.find(query, segment.basePosition());
            return isWhole && matches != null ? matches.upTo(segment.basePosition() + segment.length()) : matches;
        }
    }

    private void rebuild(JournalSegment segment, IOException cause) {
        long base = segment.basePosition();
        if (base < journal.oldestPosition()) {
            // The index was deleted with its segment during the lookup.
            return;
        }
        LOGGER.warn("rebuilding index: segment={} cause={}", segment.file(), cause.toString());
        if (indexed.remove(base) != null) {
            missing.add(base);
        } else if (hasPartialIndex(base)) {
            partiallyIndexed = null;
        }
        schedule();
    }

    private boolean hasPartialIndex(long base) {
        return partiallyIndexed != null && partiallyIndexed.basePosition() == base;
    }

    /** Called at the end of each duty cycle; usually there is nothing to do. */
    public void endCycle() {
        boolean isUnchanged = journal.appendPosition() < nextEnd
                && journal.oldestPosition() == oldest
                && declared.get() == properties;
        if (storageDirectory != null && !isUnchanged) {
            refresh();
        }
    }

    private void refresh() {
        boolean isFirst = newest == UNKNOWN;
        newest = isFirst ? journal.oldestPosition() : newest;
        addEnded();
        if (isFirst) {
            isBusy = true;
            List<SegmentRecords> ended = missing.stream().map(journal::records).toList();
            thread.listIndexes(
                    ended,
                    found -> loop.schedule(0, () -> {
                        found.forEach(this::add);
                        isBusy = false;
                        schedule();
                    }));
        }
        forgetDropped();
        if (declared.get() != properties) {
            properties = declared.get();
            indexed.forEach((base, made) -> {
                if (!made.properties().containsAll(properties)) {
                    missing.add(base);
                }
            });
        }
        nextEnd = indexed.isEmpty() || isPartialDue() ? newestEnd : Math.min(newestEnd, partialDueAt());
        schedule();
    }

    /** Deletes the indexes of segments that were dropped since the last call. */
    private void forgetDropped() {
        if (journal.oldestPosition() == oldest) {
            return;
        }
        oldest = journal.oldestPosition();
        delay.onDropped(oldest);
        missing.headSet(oldest).clear();
        failed.headSet(oldest).clear();
        if (failed.isEmpty()) {
            retry.onSuccess();
        }
        Map<Long, BuiltIndex> dropped = indexed.headMap(oldest);
        if (!dropped.isEmpty()) {
            thread.delete(dropped.values().stream().map(BuiltIndex::segmentFile).toList());
            dropped.clear();
        }
        if (partiallyIndexed != null && partiallyIndexed.basePosition() < oldest) {
            thread.delete(List.of(partiallyIndexed.file()));
            partiallyIndexed = null;
        }
    }

    private long partialDueAt() {
        return Math.max(newest, partialEnd) + journal.segmentLength() / NEW_PARTS;
    }

    /** Whether enough of the active segment is unindexed to justify a partial index. */
    private boolean isPartialDue() {
        return !indexed.isEmpty() && journal.appendPosition() >= partialDueAt();
    }

    /** Registers the segments that were finished since the last call. */
    private void addEnded() {
        JournalSegment segment = journal.segment(Math.max(newest, journal.oldestPosition()));
        while (segment.basePosition() + segment.length() < journal.appendPosition()) {
            missing.add(segment.basePosition());
            delay.onEnded(segment.basePosition());
            segment = journal.segment(segment.basePosition() + segment.length());
        }
        newest = segment.basePosition();
        newestEnd = newest + segment.length();
    }

    private void add(JournalSegment segment, List<String> made) {
        long base = segment.basePosition();
        if (base < oldest) {
            thread.delete(List.of(segment.file()));
            return;
        }
        indexed.put(base, new BuiltIndex(segment.file(), made));
        partiallyIndexed = hasPartialIndex(base) ? null : partiallyIndexed;
        if (made.containsAll(properties)) {
            missing.remove(base);
        } else {
            missing.add(base);
        }
    }

    /** Schedules the building of the indexes that are still missing after a delay. */
    private void schedule() {
        if (!isBusy && !isScheduled && (!missing.isEmpty() || isPartialDue())) {
            isScheduled = true;
            long limit = newest;
            long end = journal.appendPosition();
            loop.schedule(INDEXING_DELAY_MS, () -> {
                isScheduled = false;
                syncIfQuiet(end);
                buildNext(limit);
            });
        }
    }

    /**
     * A log that is written without fsync, at durability {@code os} or in a cluster, is synced only when a segment is
     * finished. A busy log gets there soon, and an fsync would stall it; the tail of a quiet one might never be
     * indexed.
     */
    private void syncIfQuiet(long formerEnd) {
        if (journal.syncedPosition() < formerEnd
                && journal.appendPosition() - formerEnd < journal.segmentLength() / QUIET_PARTS) {
            journal.requestSync();
        }
    }

    /** Unsynced records are not indexed, because a crash could replace them. */
    private boolean isIndexable(long base) {
        return delay.isOver(base) && journal.records(base).end() <= journal.syncedPosition();
    }

    private void buildNext(long limit) {
        forgetDropped();
        Long base = missing.lower(limit);
        while (base != null && !isIndexable(base)) {
            base = missing.lower(base);
        }
        boolean isPossible = !isBusy && journal.hasRoomFor((long) FREE_SEGMENTS * journal.segmentLength());
        if (!isPossible || base == null) {
            boolean isPartialIndexable = isPartialDue() && journal.syncedPosition() >= partialDueAt();
            if (isPossible && missing.isEmpty() && newest == limit && isPartialIndexable) {
                buildPartial();
            } else {
                schedule();
            }
            return;
        }
        isBusy = true;
        missing.remove(base);
        List<String> wanted = properties;
        SegmentRecords records = journal.records(base);
        thread.write(
                records,
                wanted,
                failure -> loop.schedule(0, () -> {
                    isBusy = false;
                    onWritten(records, wanted, failure);
                    buildNext(limit);
                }));
    }

    /** Without an index, readers scan the segment. Damage is reported by the journal, and a retry would not help. */
    private void onWritten(SegmentRecords records, List<String> wanted, IOException failure) {
        JournalSegment segment = records.segment();
        failed.remove(segment.basePosition());
        if (failure == null) {
            add(segment, wanted);
        } else if (records.isDamaged() || segment.basePosition() < journal.oldestPosition()) {
            LOGGER.info("segment has no index: segment={} cause={}", segment.file(), failure.toString());
        } else {
            failed.add(segment.basePosition());
            retryTimer.cancel();
            retryTimer = loop.schedule(retry.onFailure(failure), this::retryFailed);
        }
        if (failed.isEmpty()) {
            retry.onSuccess();
        }
    }

    private void retryFailed() {
        missing.addAll(failed);
        schedule();
    }

    /** Builds a partial index of the synced part of the active segment. */
    private void buildPartial() {
        isBusy = true;
        JournalSegment segment = journal.segment(newest);
        SegmentRecords records = journal.records(newest);
        thread.write(
                records,
                properties,
                failure -> loop.schedule(0, () -> {
                    isBusy = false;
                    // After a failure, the next attempt follows when the segment has grown or is finished.
                    partiallyIndexed = failure == null ? segment : null;
                    partialEnd = records.end();
                    refresh();
                }));
    }

    /** Stops indexing. Blocks briefly. */
    @Override
    public void close() {
        if (thread != null) {
            thread.close();
            if (partiallyIndexed != null) {
                // The next startup expects only indexes of whole segments.
                thread.deleteNow(partiallyIndexed.file());
            }
        }
    }
}
