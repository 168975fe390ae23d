package io.epona.broker.runtime;

import io.epona.broker.message.MessageNumbers;
import io.epona.journal.Journal;
import io.epona.journal.timing.DurationHistogram;
import java.util.Locale;

/**
 * Latency histograms for the stages of a message. The cost per message is negligible: messages that arrived together
 * are recorded together, and each consumer samples one delivery at a time. Event loop only.
 */
public final class MessageStageLatencies {
    private static final long NS_PER_MS = 1_000_000;

    /** A stage that a message reaches. Its latency is measured from the preceding stage. */
    public enum Stage {
        /** Written to the journal file, measured from the socket read. */
        WRITTEN,
        /** Made durable. */
        SYNCED,
        /** Confirmed to the sender. */
        CONFIRMED,
        /** First delivered to a consumer, measured from its arrival. */
        HANDED_OUT,
        /** Acknowledged by that consumer. */
        ACKNOWLEDGED;

        /** Returns the name used in reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Stage[] STAGES = Stage.values();

    private final Journal journal;
    private final DurationHistogram[] times = new DurationHistogram[STAGES.length];
    /** The arrival time and size of the current batch of confirmed messages. */
    private long receivedNs;

    private long receivedCount;
    /** The waiting time and size of the current batch of delivered messages. */
    private long waitedMs;

    private long deliveredCount;

    public MessageStageLatencies(Journal journal) {
        this.journal = journal;
        for (int i = 0; i < times.length; i++) {
            times[i] = new DurationHistogram();
        }
    }

    /** Returns the histogram of a stage. */
    public DurationHistogram of(Stage stage) {
        return times[stage.ordinal()];
    }

    /** Adds confirmed sends or a commit to the batch that {@link #endConfirmed} records. */
    public void onConfirmed(long newReceivedNs, long count) {
        if (newReceivedNs != receivedNs) {
            endConfirmed();
            receivedNs = newReceivedNs;
        }
        receivedCount += count;
    }

    /** Records the confirmed batch. If several fsyncs completed since the last call, the time of the latest is used. */
    public void endConfirmed() {
        if (receivedCount == 0) {
            return;
        }
        long nowNs = System.nanoTime();
        boolean isKnown = journal.writtenNs() != 0;
        // The journal may already be writing the next batch.
        long durableNs = isKnown ? Math.max(receivedNs, journal.durableNs()) : receivedNs;
        long writtenNs = isKnown ? Math.max(receivedNs, Math.min(durableNs, journal.writtenNs())) : receivedNs;
        if (isKnown) {
            of(Stage.WRITTEN).add(writtenNs - receivedNs, receivedCount);
            of(Stage.SYNCED).add(durableNs - writtenNs, receivedCount);
        }
        of(Stage.CONFIRMED).add(nowNs - durableNs, receivedCount);
        receivedCount = 0;
    }

    /**
     * Adds a run of first deliveries to the batch that {@link #endDelivered} records.
     *
     * @param number the first message number, which encodes the arrival time
     */
    public void onDelivered(long nowMs, long number, int count) {
        long newWaitedMs = nowMs - MessageNumbers.timeMs(number);
        if (newWaitedMs != waitedMs) {
            endDelivered();
            waitedMs = newWaitedMs;
        }
        deliveredCount += count;
    }

    /** Records the delivered batch. */
    public void endDelivered() {
        if (deliveredCount > 0) {
            // Less than a millisecond counts as one.
            of(Stage.HANDED_OUT).add(Math.max(1, waitedMs) * NS_PER_MS, deliveredCount);
            deliveredCount = 0;
        }
    }
}
