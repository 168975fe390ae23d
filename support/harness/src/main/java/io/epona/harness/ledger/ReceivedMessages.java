package io.epona.harness.ledger;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The deliveries to one consumer, and how each was settled. A stream's messages must arrive in order within each lane:
 * a small number that the caller derives from the message, such as the index of its priority.
 *
 * <p>Confined to the consumer's thread, except for {@link #consumedCount}. Recording allocates only to grow its arrays.
 */
public final class ReceivedMessages {
    /** The lane of a delivery whose order is not checked. */
    public static final int UNORDERED = -1;

    /** An open delivery is its stream, sequence and lane. */
    private static final int ENTRY_LENGTH = 3;

    private static final int NEVER_SENT_LIMIT = 5;

    /** Identifies a message. */
    record MessageId(int stream, int sequence) {}

    private final String destination;
    private final int firstStreamId;
    private final List<SentMessages> streams;
    private final AtomicLong consumedCount = new AtomicLong();
    private final AtomicLong settlementCount = new AtomicLong();
    private final List<MessageId> firstNeverSent = new ArrayList<>();
    private long neverSentCount;

    /** By the index of the stream; null until its first delivery. */
    private DeliveryCounter[] counters = new DeliveryCounter[0];

    private int[] open = new int[ENTRY_LENGTH];
    private int openLength;

    /** @param streams those of the ledger; thread-safe, and may grow */
    ReceivedMessages(String destination, int firstStreamId, List<SentMessages> streams) {
        this.destination = destination;
        this.firstStreamId = firstStreamId;
        this.streams = streams;
    }

    /** Records a delivery in lane 0. It stays open until {@link #settle}. */
    public void delivered(int stream, int sequence) {
        delivered(stream, sequence, 0);
    }

    /** Records a delivery that stays open until {@link #settle}. */
    public void delivered(int stream, int sequence, int lane) {
        if (openLength == open.length) {
            open = Arrays.copyOf(open, 2 * openLength);
        }
        open[openLength++] = stream;
        open[openLength++] = sequence;
        open[openLength++] = lane;
    }

    /** Records a delivery that is consumed at once. No delivery may be open. */
    public void consumed(int stream, int sequence, int lane) {
        assert openLength == 0;
        add(stream, sequence, lane, DeliveryOutcome.CONSUMED);
        consumedCount.lazySet(consumedCount.get() + 1);
    }

    /** Number of deliveries that are not settled. */
    public int openCount() {
        return openLength / ENTRY_LENGTH;
    }

    /** Ends all open deliveries together. */
    public void settle(DeliveryOutcome outcome) {
        for (int i = 0; i < openLength; i += ENTRY_LENGTH) {
            add(open[i], open[i + 1], open[i + 2], outcome);
        }
        if (outcome == DeliveryOutcome.CONSUMED) {
            consumedCount.lazySet(consumedCount.get() + openCount());
        } else {
            rewind();
        }
        openLength = 0;
        settlementCount.lazySet(settlementCount.get() + 1);
    }

    private void add(int stream, int sequence, int lane, DeliveryOutcome outcome) {
        DeliveryCounter counter = counterFor(stream, sequence);
        if (counter != null) {
            counter.add(sequence, lane, outcome);
        } else if (neverSentCount++ < NEVER_SENT_LIMIT) {
            firstNeverSent.add(new MessageId(stream, sequence));
        }
    }

    private void rewind() {
        for (int i = 0; i < openLength; i += ENTRY_LENGTH) {
            DeliveryCounter counter = counterFor(open[i], open[i + 1]);
            if (counter != null) {
                counter.rewind(open[i + 1], open[i + 2]);
            }
        }
    }

    /** Null if the message was certainly never sent to this destination. */
    private DeliveryCounter counterFor(int stream, int sequence) {
        int index = stream - firstStreamId;
        DeliveryCounter counter = index >= 0 && index < counters.length ? counters[index] : null;
        if (counter == null) {
            counter = newCounter(index);
        }
        return counter != null && counter.isPlausible(sequence) ? counter : null;
    }

    private DeliveryCounter newCounter(int index) {
        if (index < 0
                || index >= streams.size()
                || !streams.get(index).destination().equals(destination)) {
            return null;
        }
        if (index >= counters.length) {
            counters = Arrays.copyOf(counters, streams.size());
        }
        counters[index] = new DeliveryCounter(streams.get(index));
        return counters[index];
    }

    /** Empty if nothing of the stream has arrived. */
    Optional<DeliveryCounter> counter(SentMessages sent) {
        int index = sent.id() - firstStreamId;
        return Optional.ofNullable(index < counters.length ? counters[index] : null);
    }

    /** Number of deliveries that were consumed. Thread-safe. */
    public long consumedCount() {
        return consumedCount.get();
    }

    long settlementCount() {
        return settlementCount.get();
    }

    /** Number of deliveries that belong to no counter. */
    long neverSentCount() {
        return neverSentCount;
    }

    List<MessageId> firstNeverSent() {
        return firstNeverSent;
    }
}
