package io.epona.broker.storage.archive;

import io.epona.broker.message.MessageAges;
import io.epona.broker.settings.Retention;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The history of a queue or topic with retention. Each of its messages after {@link #start} is in a {@link HistoryRun},
 * or is later than all runs and still has its original record. {@link HistoryArchive} changes it. Event loop only.
 */
public final class RetainedDestination {
    private final int number;
    private final RetainedSizeHistogram sizes = new RetainedSizeHistogram();

    /** Keyed by {@link HistoryRun#last}. */
    private final TreeMap<Long, HistoryRun> runs = new TreeMap<>();

    private boolean isQueue;
    private String name = "";
    private Retention retention = Retention.NONE;
    private long start;
    private long countedUpTo;
    private long runsLength;

    /** The position of its HistoryRetained record; 0 if the next compaction must write one. */
    private long recordedAt;

    /** The {@link #countedUpTo} in that record. */
    private long recordedUpTo;

    RetainedDestination(int number) {
        this.number = number;
    }

    /** The number of the queue or topic. */
    public int number() {
        return number;
    }

    public boolean isQueue() {
        return isQueue;
    }

    public String name() {
        return name;
    }

    public void setName(boolean isOfQueue, String newName) {
        isQueue = isOfQueue;
        name = newName;
    }

    /** The policy, which is not journaled here: it may come from the configuration. */
    public Retention retention() {
        return retention;
    }

    public void setRetention(Retention newRetention) {
        retention = newRetention;
    }

    /** The message number after which the history is complete. */
    public long start() {
        return start;
    }

    /** Messages up to this number are in runs or no longer retained. */
    public long archivedUpTo() {
        return runs.isEmpty() ? start : runs.lastKey();
    }

    /** Messages up to this number are no longer retained, or need not be. */
    public long expiredUpTo(long nowMs, MessageAges ages) {
        return Math.max(start, sizes.expiredUpTo(retention, nowMs, ages));
    }

    /** The lowest start that drops all messages up to a number. The history stays complete as far back as it can. */
    public long startWithout(long message) {
        Long lastOfRun = runs.floorKey(message);
        return Math.max(sizes.lastUpTo(message), lastOfRun == null ? 0 : lastOfRun);
    }

    public RetainedSizeHistogram sizes() {
        return sizes;
    }

    /** Counts a message, unless it is already counted. */
    public void count(long message, int length, int segmentLength) {
        if (message > Math.max(start, countedUpTo)) {
            countedUpTo = message;
            sizes.add(message, length, retention, segmentLength);
        }
    }

    long countedUpTo() {
        return countedUpTo;
    }

    void setCountedUpTo(long message) {
        countedUpTo = message;
    }

    /** The first run with messages after a number, or null. */
    public HistoryRun runAfter(long message) {
        Map.Entry<Long, HistoryRun> entry = runs.higherEntry(message);
        return entry == null ? null : entry.getValue();
    }

    /**
     * The size of the history after a message number. It includes the overhead of runs, or compaction could copy small
     * messages endlessly without ever reaching its target.
     */
    public long retainedLengthAfter(long message) {
        long length = runsLength;
        for (HistoryRun run : runs.headMap(message, true).values()) {
            length -= run.length();
        }
        return Math.max(length, sizes.bytesAfter(message));
    }

    NavigableMap<Long, HistoryRun> runs() {
        return runs;
    }

    void add(HistoryRun run) {
        runs.put(run.last(), run);
        runsLength += run.length();
        // After a crash, the messages of a run cannot be counted again from the log.
        recordedAt = run.last() > recordedUpTo ? 0 : recordedAt;
    }

    void remove(HistoryRun run) {
        runs.remove(run.last());
        runsLength -= run.length();
    }

    void advanceStart(long message) {
        start = Math.max(start, message);
        sizes.forgetUpTo(start);
    }

    long recordedAt() {
        return recordedAt;
    }

    void onRecorded(long position, long upTo) {
        recordedAt = position;
        recordedUpTo = upTo;
    }
}
