package io.epona.broker.storage.effect;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Damage that readers have reported and the quarantine has not processed yet. A reader may be iterating over a queue or
 * writing a group of records, so it only reports the message and skips it. Event loop only.
 */
public final class PendingCorruptionReports {
    private final Set<Entry> entries = new LinkedHashSet<>();
    private final Set<Long> positions = new TreeSet<>();
    private final List<Orphan> orphans = new ArrayList<>();
    private Runnable onReport = () -> {};
    private long unwantedSegment = -1;
    private long highestDamage = -1;
    private long damagedRecords;
    private long scrubbedBytes;
    private long lastScrubMs;

    /** A damaged message in a queue. */
    public record Entry(MessageQueue queue, long number) {}

    /** The bytes of a damaged message whose transaction ended without putting it into a queue. */
    public record Orphan(long position, byte[] bytes) {}

    /** Sets a task to run after each report. The task must only change timers. */
    public void onReport(Runnable task) {
        onReport = task;
    }

    /** Reports that the message of a queue entry is damaged. */
    public void report(QueueEntryChunk chunk, int index) {
        entries.add(new Entry(MessageQueue.of(chunk), chunk.number(index)));
        onReport.run();
    }

    /** Reports that the record at a log position, or its message, is damaged. Any queue may refer to it. */
    public void report(long position) {
        positions.add(position);
        onReport.run();
    }

    /** Reports a damaged message that is about to lose its last reference. */
    public void report(Orphan orphan) {
        orphans.add(orphan);
        onReport.run();
    }

    /** The reported entries. The quarantine removes those it has processed. */
    public Set<Entry> entries() {
        return entries;
    }

    /** The reported positions in ascending order. The quarantine removes those it has processed. */
    public Set<Long> positions() {
        return positions;
    }

    /** The reported orphans. The quarantine removes those it has processed. */
    public List<Orphan> orphans() {
        return orphans;
    }

    /** Asks compaction to drop the damaged segment that starts at this position, and so all before it. */
    public void requestDrop(long segmentBase) {
        unwantedSegment = Math.max(unwantedSegment, segmentBase);
    }

    /** Whether a log that starts at this position still has a segment whose drop was requested. */
    public boolean isDropRequested(long position) {
        return position <= unwantedSegment;
    }

    /** Like {@link #isDropRequested}, once the damage is confirmed. An earlier drop would leave it unlogged. */
    public boolean isDropDue(long position) {
        return isDropRequested(position) && highestDamage >= unwantedSegment;
    }

    /** Counts a newly found damaged range of the log, which starts at this position. */
    public void countDamagedRecord(long position) {
        damagedRecords++;
        highestDamage = Math.max(highestDamage, position);
    }

    /** The number of damaged ranges found since startup. */
    public long damagedRecords() {
        return damagedRecords;
    }

    /** Counts bytes that the scrubber has verified. */
    public void addScrubbed(long bytes) {
        scrubbedBytes += bytes;
    }

    /** The bytes that the scrubber has verified since startup. */
    public long scrubbedBytes() {
        return scrubbedBytes;
    }

    /** Notes that the scrubber has completed a pass. */
    public void onScrubComplete(long nowMs) {
        lastScrubMs = nowMs;
    }

    /** When the scrubber last completed a pass, 0 if it has not since startup. */
    public long lastScrubMs() {
        return lastScrubMs;
    }
}
