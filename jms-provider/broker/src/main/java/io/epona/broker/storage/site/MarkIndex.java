package io.epona.broker.storage.site;

import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The positions of the last mark and of the indexed ones, about 16 in a segment. Confined to the journal's owner. */
public final class MarkIndex {
    /** The indexed marks by sequence. The first entry may lie before the start of the log. */
    private final TreeMap<Long, Entry> entries = new TreeMap<>();

    private Entry last = Entry.NONE;

    // The mark that was last searched for, or 0, and the position that the search has reached.
    private long soughtSequence;
    private long soughtPosition;

    /** A mark and its position in this node's log. */
    public record Entry(SiteMark mark, long position) {
        public static final Entry NONE = new Entry(SiteMark.NONE, 0);
    }

    /**
     * Notes a mark's position. A cluster node that crashes within a Raft entry appends all of it again, and a repeated
     * mark then takes its later position, as the live records before it do. Otherwise the mark could be reported as
     * dropped before those records were copied, and the other site would drop its only copy.
     */
    void add(SiteMark mark, long position) {
        if (mark.sequence() > last.mark().sequence()) {
            last = new Entry(mark, position);
            if (mark.isIndexed() || entries.isEmpty()) {
                entries.put(mark.sequence(), last);
            }
        } else {
            Entry moved = new Entry(mark, position);
            entries.replace(mark.sequence(), moved);
            last = mark.sequence() == last.mark().sequence() ? moved : last;
        }
    }

    public Entry last() {
        return last;
    }

    /** The last indexed mark up to a sequence, or {@link Entry#NONE}. */
    public Entry floor(long sequence) {
        Map.Entry<Long, Entry> floor = entries.floorEntry(sequence);
        return floor == null ? Entry.NONE : floor.getValue();
    }

    /** The first indexed mark after a sequence. */
    public Optional<Entry> after(long sequence) {
        return Optional.ofNullable(entries.higherEntry(sequence)).map(Map.Entry::getValue);
    }

    /** Forgets the marks before a position, except for the last of them. Returns its sequence, or 0. */
    public long forgetBefore(long position) {
        long dropped = 0;
        for (Entry entry : entries.values()) {
            if (entry.position() >= position) {
                break;
            }
            dropped = entry.mark().sequence();
        }
        entries.headMap(dropped).clear();
        return dropped;
    }

    /** Whether {@link #find} would return without waiting for the disk. If not, the caller may park. */
    public boolean fetch(long sequence, Journal journal) {
        if (!isBetweenIndexed(sequence)) {
            return true;
        }
        JournalRecordView view = new JournalRecordView();
        JournalCursor cursor = search(sequence, journal);
        while (cursor.fetch()) {
            if (!cursor.next(view) || markOf(view).sequence() == sequence) {
                return true;
            }
            soughtSequence = sequence;
            soughtPosition = cursor.position();
        }
        return false;
    }

    /**
     * Finds a mark in the log, by reading from the indexed one before it. Empty if it was dropped, or never written.
     */
    public Optional<Entry> find(long sequence, Journal journal) {
        if (!isBetweenIndexed(sequence)) {
            return Optional.ofNullable(sequence == last.mark().sequence() ? last : entries.get(sequence))
                    .filter(found -> !found.equals(Entry.NONE) && found.position() >= journal.oldestPosition());
        }
        JournalRecordView view = new JournalRecordView();
        JournalCursor cursor = search(sequence, journal);
        while (cursor.next(view)) {
            SiteMark mark = markOf(view);
            if (mark.sequence() == sequence) {
                return Optional.of(new Entry(mark, view.position()));
            }
        }
        return Optional.empty();
    }

    private boolean isBetweenIndexed(long sequence) {
        return sequence < last.mark().sequence()
                && entries.lowerKey(sequence) != null
                && !entries.containsKey(sequence);
    }

    /** A cursor over the records in which a mark may still be found. */
    private JournalCursor search(long sequence, Journal journal) {
        long start = Math.max(floor(sequence).position(), sequence == soughtSequence ? soughtPosition : 0);
        return journal.cursor(
                Math.max(start, journal.oldestPosition()),
                after(sequence).orElse(last).position());
    }

    private static SiteMark markOf(JournalRecordView view) {
        return view.type() == SiteMark.TYPE ? SiteMark.decode(view.buffer(), view.offset()) : SiteMark.NONE;
    }

    /** The entries that a checkpoint must repeat. */
    List<Entry> snapshot() {
        List<Entry> all = new ArrayList<>(entries.values());
        if (!all.isEmpty() && !entries.containsKey(last.mark().sequence())) {
            all.add(last);
        }
        return all;
    }
}
