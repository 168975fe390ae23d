package io.epona.broker.store;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.MessageQueue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Damage that readers have found and the quarantine has yet to deal with. A reader may be in the middle of a walk over a queue
 * or of a group of records, so it only reports, and skips the message. Event loop only.
 */
public final class DamageReports {
    private final Set<Entry> entries = new LinkedHashSet<>();
    private final Set<Long> positions = new TreeSet<>();
    private final List<Orphan> orphans = new ArrayList<>();
    private Runnable onReport = () -> {};
    private long damagedRecords;
    private long scrubbedBytes;
    private long lastScrubMs;

    /** A damaged message in a queue. */
    public record Entry(MessageQueue queue, long number) {}

    /** The bytes of a damaged message of a transaction that has ended without a queue for it. */
    public record Orphan(long position, byte[] bytes) {}

    /** From now on runs a task after each report; the task must change nothing but timers. */
    public void onReport(Runnable task) {
        onReport = task;
    }

    /** The message of an entry is damaged. */
    public void report(EntryChunk chunk, int index) {
        entries.add(new Entry(MessageQueue.of(chunk), chunk.number(index)));
        onReport.run();
    }

    /** The record at a position of the log, or the message in it, is damaged; any queue may refer to it. */
    public void report(long position) {
        positions.add(position);
        onReport.run();
    }

    /** A damaged message is about to lose its last reference. */
    public void report(Orphan orphan) {
        orphans.add(orphan);
        onReport.run();
    }

    /** The reported entries; the quarantine removes those that it has dealt with. */
    public Set<Entry> entries() {
        return entries;
    }

    /** Likewise the positions, in ascending order. */
    public Set<Long> positions() {
        return positions;
    }

    /** Likewise the orphans. */
    public List<Orphan> orphans() {
        return orphans;
    }

    /** Counts a damaged place of the log that was not known before. */
    public void countDamagedRecord() {
        damagedRecords++;
    }

    /** How many of them were found since the broker's start. */
    public long damagedRecords() {
        return damagedRecords;
    }

    /** The scrub has checked more of the log. */
    public void addScrubbed(long bytes) {
        scrubbedBytes += bytes;
    }

    /** How much it has checked since the broker's start. */
    public long scrubbedBytes() {
        return scrubbedBytes;
    }

    /** The scrub has completed a pass. */
    public void onScrubComplete(long nowMs) {
        lastScrubMs = nowMs;
    }

    /** When it last did, 0 if not since the broker's start. */
    public long lastScrubMs() {
        return lastScrubMs;
    }
}
