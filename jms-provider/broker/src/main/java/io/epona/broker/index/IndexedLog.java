package io.epona.broker.index;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.index.SegmentIndex.Places;
import io.epona.broker.selector.Selector;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.DirectoryDisk;
import io.epona.journal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log with the indexes of its segments. Has those made that are missing, one after the other, the newest first, and those
 * deleted whose segments are gone. Where there is none the log is read. The newest segment has an index of its first part, which is
 * made again as it grows, if there are others that somebody keeps. Event loop only.
 */
public final class IndexedLog implements Closeable {
    private static final Logger LOGGER = LoggerFactory.getLogger(IndexedLog.class);

    /** Most logs that are consumed as they grow drop their segments sooner, and need no index; see {@link Patience} for others. */
    private static final long PATIENCE_MS = 2_000;

    /** With room for fewer segments an index would take it from messages. */
    private static final int FREE_SEGMENTS = 4;

    /** The newest segment is indexed anew once such a part of one is to be read there. */
    private static final int NEW_PARTS = 4;

    /** A log is quiet if it grows by less than such a part of a segment within {@link #PATIENCE_MS}. */
    private static final int QUIET_PARTS = 64;

    private static final long UNKNOWN = -1;

    private final Journal journal;
    private final Supplier<List<String>> declared;
    private final BrokerLoop loop;
    private final Patience patience;
    private final LogPins pins;
    /** Null as long as no indexes are kept. */
    private Disk disk;

    private IndexThread thread;
    private LongConsumer onDamage = position -> {};
    private final TreeMap<Long, Made> indexed = new TreeMap<>();
    /** The bases of segments that have ended, and whose index is missing or was made for other properties. */
    private final TreeSet<Long> missing = new TreeSet<>();

    private List<String> properties = List.of();
    private long oldest;
    private long newest = UNKNOWN;
    private long newestEnd;
    /** The segment that was the newest when the last index of a part was made; null if there is none. */
    private JournalSegment young;

    private long youngEnd;
    /** Before the log is so long, nothing new is to be indexed. */
    private long nextEnd;

    private boolean isBusy;
    private boolean isScheduled;

    /** An index that there is, by the base of its segment. */
    private record Made(String segmentFile, List<String> properties) {}

    /** @param declared the properties that destinations declare; the same list as long as these do not change */
    public IndexedLog(Journal journal, Supplier<List<String>> declared, BrokerLoop loop) {
        this.journal = journal;
        this.declared = declared;
        this.loop = loop;
        this.patience = new Patience(loop);
        this.pins = new LogPins(this, loop);
    }

    /** The log itself. */
    public Journal journal() {
        return journal;
    }

    /** From now on tells a listener where walks have met damage. */
    public void onDamage(LongConsumer listener) {
        onDamage = listener;
    }

    /** Keeps indexes from now on. Called before the loop runs. */
    public void open(Path directory) {
        disk = new DirectoryDisk(directory);
        thread = new IndexThread(disk);
    }

    /** What a selector selects; null if indexes do not help to find that. */
    public Sought sought(Selector selector) {
        return disk == null ? null : Sought.of(selector, properties);
    }

    /** What readers still need of the log; they walk it through their pins. */
    public LogPins pins() {
        return pins;
    }

    LogWalk walk(long position, long limit, Sought sought) {
        return new LogWalk(journal, this::find, onDamage, position, limit, sought);
    }

    /** Tells which messages a selector may select, without reading them. */
    public Sieve sieve(Selector selector) {
        return new Sieve(this, selector);
    }

    boolean hasIndexes() {
        return !indexed.isEmpty();
    }

    /** Null if the segment has to be read. */
    Places find(JournalSegment segment, Sought sought) {
        long base = segment.basePosition();
        boolean isWhole = indexed.containsKey(base);
        if (!isWhole && !isYoung(base)) {
            return null;
        }
        try (SegmentIndex index = SegmentIndex.open(disk, segment.file(), null)) {
            Places places = index.find(sought, base);
            return isWhole && places != null ? places.upTo(base + segment.length()) : places;
        } catch (IOException e) {
            LOGGER.warn("index is made again: segment={} cause={}", segment.file(), e.toString());
            if (isWhole) {
                indexed.remove(base);
                missing.add(base);
            } else {
                young = null;
            }
            schedule();
            return null;
        }
    }

    private boolean isYoung(long base) {
        return young != null && young.basePosition() == base;
    }

    /** A duty cycle ends; mostly there is nothing to do. */
    public void endCycle() {
        boolean isUnchanged = journal.appendPosition() < nextEnd
                && journal.oldestPosition() == oldest
                && declared.get() == properties;
        if (disk != null && !isUnchanged) {
            look();
        }
    }

    private void look() {
        boolean isFirst = newest == UNKNOWN;
        newest = isFirst ? journal.oldestPosition() : newest;
        addEnded();
        if (isFirst) {
            isBusy = true;
            List<SegmentRecords> ended = missing.stream().map(journal::records).toList();
            thread.survey(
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
        nextEnd = indexed.isEmpty() || isYoungDue() ? newestEnd : Math.min(newestEnd, youngDueAt());
        schedule();
    }

    /** Segments may have been dropped since. */
    private void forgetDropped() {
        if (journal.oldestPosition() == oldest) {
            return;
        }
        oldest = journal.oldestPosition();
        patience.onDropped(oldest);
        missing.headSet(oldest).clear();
        Map<Long, Made> dropped = indexed.headMap(oldest);
        if (!dropped.isEmpty()) {
            thread.delete(dropped.values().stream().map(Made::segmentFile).toList());
            dropped.clear();
        }
        if (young != null && young.basePosition() < oldest) {
            thread.delete(List.of(young.file()));
            young = null;
        }
    }

    private long youngDueAt() {
        return Math.max(newest, youngEnd) + journal.segmentLength() / NEW_PARTS;
    }

    /** Whether so much of the newest segment has no index that one of its first part is worth it. */
    private boolean isYoungDue() {
        return !indexed.isEmpty() && journal.appendPosition() >= youngDueAt();
    }

    /** Segments have ended since the last look. */
    private void addEnded() {
        JournalSegment segment = journal.segment(Math.max(newest, journal.oldestPosition()));
        while (segment.basePosition() + segment.length() < journal.appendPosition()) {
            missing.add(segment.basePosition());
            patience.onEnded(segment.basePosition());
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
        indexed.put(base, new Made(segment.file(), made));
        young = isYoung(base) ? null : young;
        if (made.containsAll(properties)) {
            missing.remove(base);
        } else {
            missing.add(base);
        }
    }

    /** Has those made that are still missing after a while. */
    private void schedule() {
        if (!isBusy && !isScheduled && (!missing.isEmpty() || isYoungDue())) {
            isScheduled = true;
            long limit = newest;
            long end = journal.appendPosition();
            loop.schedule(PATIENCE_MS, () -> {
                isScheduled = false;
                syncIfQuiet(end);
                makeNext(limit);
            });
        }
    }

    /**
     * A log that is written without syncs, at the level {@code os} or in a cluster, is synced only as its segments end. A busy one
     * soon gets there, and a sync would hold it up; the end of a quiet one might wait for its index for ever.
     */
    private void syncIfQuiet(long formerEnd) {
        if (journal.syncedPosition() < formerEnd
                && journal.appendPosition() - formerEnd < journal.segmentLength() / QUIET_PARTS) {
            journal.requestSync();
        }
    }

    /** What is not synced a crash could still exchange. */
    private boolean isRipe(long base) {
        return patience.isOver(base) && journal.records(base).end() <= journal.syncedPosition();
    }

    private void makeNext(long limit) {
        forgetDropped();
        Long base = missing.lower(limit);
        while (base != null && !isRipe(base)) {
            base = missing.lower(base);
        }
        boolean isPossible = !isBusy && journal.hasRoomFor((long) FREE_SEGMENTS * journal.segmentLength());
        if (!isPossible || base == null) {
            boolean isYoungRipe = isYoungDue() && journal.syncedPosition() >= youngDueAt();
            if (isPossible && missing.isEmpty() && newest == limit && isYoungRipe) {
                makeYoung();
            } else {
                schedule();
            }
            return;
        }
        isBusy = true;
        missing.remove(base);
        List<String> wanted = properties;
        JournalSegment segment = journal.segment(base);
        thread.write(
                journal.records(base),
                wanted,
                isMade -> loop.schedule(0, () -> {
                    isBusy = false;
                    if (isMade) {
                        add(segment, wanted);
                    }
                    makeNext(limit);
                }));
    }

    /** Has the synced part of the newest segment indexed. */
    private void makeYoung() {
        isBusy = true;
        JournalSegment segment = journal.segment(newest);
        SegmentRecords records = journal.records(newest);
        thread.write(
                records,
                properties,
                isMade -> loop.schedule(0, () -> {
                    isBusy = false;
                    young = isMade ? segment : null;
                    youngEnd = records.end();
                    look();
                }));
    }

    /** Ends what is being done. Blocks for a moment. */
    @Override
    public void close() {
        if (thread != null) {
            thread.close();
            if (young != null) {
                // It would not be that of the whole segment, which the next start looks for.
                thread.deleteNow(young.file());
            }
        }
    }
}
