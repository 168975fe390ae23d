package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.settings.Tracking.Trace;
import io.epona.journal.Journal;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * A bounded in-memory trace of what the journal does not record: which consumer received each message, and why other
 * messages left their queues. The oldest entries are evicted first. Consecutive messages delivered together share one
 * entry. Event loop only.
 */
public final class DeliveryTrace {
    /** The event name of a delivery. */
    public static final String DELIVERED = "delivered";

    /** The slot of an event that has not been recorded. */
    public static final int NOWHERE = -1;

    private static final long MAX_LENGTH = 16 * 1024 * 1024;
    private static final int PART_OF_HEAP = 64;
    private static final int FIRST_CAPACITY = 256;
    /** Size of an entry without its event. */
    private static final int ENTRY_LENGTH = 32;

    private static final int EVENT_LENGTH = 128;

    /** Sampled tracing records one in this many messages. */
    private static final int SAMPLE = 100;

    /** The maximum number of events reported for one message. */
    private static final int MAX_REPORTED_EVENTS = 1_000;

    private final Journal journal;
    private final EpochClock clock;
    private final DestinationPolicyResolver policies;
    private final long limit;
    private long[] numbers = new long[0];
    private int[] counts = new int[0];
    private long[] timesMs = new long[0];
    private long[] positions = new long[0];
    /** Each entry's event, as a slot of {@link #known}. */
    private int[] events = new int[0];

    private int oldest;
    private int count;
    private long length;

    /**
     * The events that entries refer to, and their reference counts. Keeping the counts in an array avoids a cache miss
     * on one of thousands of event objects each time that an old entry is evicted.
     */
    private DeliveryTraceDetail[] known = new DeliveryTraceDetail[FIRST_CAPACITY];

    private int[] uses = new int[FIRST_CAPACITY];
    private final IntArrayList free = new IntArrayList();
    private int knownEnd;

    /** The tracing mode of the queue that is delivering. */
    private Trace trace = Trace.OFF;

    private long nowMs;
    private long position;

    /** Uses a 64th of the heap, and at most 16 MiB. */
    public DeliveryTrace(Journal journal, EpochClock clock, DestinationPolicyResolver policies) {
        this(journal, clock, policies, Math.min(MAX_LENGTH, Runtime.getRuntime().maxMemory() / PART_OF_HEAP));
    }

    DeliveryTrace(Journal journal, EpochClock clock, DestinationPolicyResolver policies, long limit) {
        this.journal = journal;
        this.clock = clock;
        this.policies = policies;
        this.limit = limit;
    }

    /** A traced event. One instance serves all deliveries to a consumer. */
    public static final class DeliveryTraceDetail {
        private final QueueName queue;
        private final String name;
        private final String detail;

        /** @param name {@link #DELIVERED}, or the reason why the messages left the queue */
        public DeliveryTraceDetail(QueueName queue, String name, String detail) {
            this.queue = queue;
            this.name = name;
            this.detail = detail;
        }

        public QueueName queue() {
            return queue;
        }

        public String name() {
            return name;
        }

        public String detail() {
            return detail;
        }

        private int length() {
            return EVENT_LENGTH + detail.length();
        }
    }

    /**
     * An event of one message.
     *
     * @param position the journal's append position at the time
     */
    public record DeliveryTraceEntry(
            long number, long timeMs, long position, DeliveryTraceDetail deliveryTraceDetail) {}

    /** Called before a queue delivers messages. */
    void begin(MessageQueue queue, long newNowMs) {
        trace = policies.trace(queue.fullName());
        nowMs = newNowMs;
        position = logEnd();
    }

    /**
     * Records the delivery of messages with consecutive numbers from the queue passed to {@link #begin}.
     *
     * @param slot the result of the last call for this event, initially {@link #NOWHERE}. It avoids a cache miss on
     *     the event object
     */
    public int onDelivered(long firstNumber, int messageCount, DeliveryTraceDetail deliveryTraceDetail, int slot) {
        if (trace == Trace.ON) {
            return addOrExtend(firstNumber, messageCount, deliveryTraceDetail, slot);
        }
        int lastSlot = slot;
        for (long number = firstNumber; number < firstNumber + messageCount; number++) {
            if (isTraced(number)) {
                lastSlot = addOrExtend(number, 1, deliveryTraceDetail, lastSlot);
            }
        }
        return lastSlot;
    }

    private int addOrExtend(long number, int messageCount, DeliveryTraceDetail deliveryTraceDetail, int slot) {
        int last = oldest + count - 1 & events.length - 1;
        boolean isNext = count > 0
                && events[last] == slot
                && known[slot] == deliveryTraceDetail
                && numbers[last] + counts[last] == number
                && positions[last] == position
                && timesMs[last] == nowMs;
        if (isNext) {
            counts[last] += messageCount;
            return slot;
        }
        return add(number, messageCount, deliveryTraceDetail, slot);
    }

    private boolean isTraced(long number) {
        return trace == Trace.ON || trace == Trace.SAMPLED && number % SAMPLE == 0;
    }

    /** The append position, which orders traced events relative to journal records. */
    long logEnd() {
        return journal.appendPosition();
    }

    /** Records that a message is about to leave a queue without being acknowledged. */
    public void onLeft(MessageQueue queue, long number, String reason) {
        onLeft(queue, number, reason, logEnd());
    }

    /** @param logEnd the append position before the removal was journaled */
    void onLeft(MessageQueue queue, long number, String reason, long logEnd) {
        begin(queue, clock.time());
        position = logEnd;
        if (isTraced(number)) {
            add(number, 1, new DeliveryTraceDetail(queue.fullName(), reason, ""), NOWHERE);
        }
    }

    /** @return the event's slot */
    private int add(long number, int messageCount, DeliveryTraceDetail deliveryTraceDetail, int formerSlot) {
        boolean isKnown = formerSlot != NOWHERE && known[formerSlot] == deliveryTraceDetail;
        int slot = isKnown ? formerSlot : register(deliveryTraceDetail);
        uses[slot]++;
        length += ENTRY_LENGTH;
        // This event cannot be evicted: its reference count already includes the new entry.
        while (length > limit && count > 0) {
            forgetOldest();
        }
        if (count == events.length) {
            enlarge();
        }
        int next = oldest + count & events.length - 1;
        numbers[next] = number;
        counts[next] = messageCount;
        timesMs[next] = nowMs;
        positions[next] = position;
        events[next] = slot;
        count++;
        return slot;
    }

    private int register(DeliveryTraceDetail deliveryTraceDetail) {
        if (free.isEmpty() && knownEnd == known.length) {
            known = Arrays.copyOf(known, 2 * knownEnd);
            uses = Arrays.copyOf(uses, 2 * knownEnd);
        }
        int slot = free.isEmpty() ? knownEnd++ : free.removeAt(free.size() - 1);
        known[slot] = deliveryTraceDetail;
        length += deliveryTraceDetail.length();
        return slot;
    }

    private void forgetOldest() {
        int slot = events[oldest];
        length -= ENTRY_LENGTH;
        if (--uses[slot] == 0) {
            length -= known[slot].length();
            known[slot] = null;
            free.addInt(slot);
        }
        oldest = oldest + 1 & events.length - 1;
        count--;
    }

    private void enlarge() {
        int capacity = Math.max(FIRST_CAPACITY, 2 * events.length);
        numbers = unwrap(numbers, capacity);
        timesMs = unwrap(timesMs, capacity);
        positions = unwrap(positions, capacity);
        counts = unwrap(counts, capacity);
        events = unwrap(events, capacity);
        oldest = 0;
    }

    /** Copies a full ring into a larger array, oldest entry first. */
    private long[] unwrap(long[] ring, int capacity) {
        long[] straight = Arrays.copyOfRange(ring, oldest, oldest + capacity);
        System.arraycopy(ring, 0, straight, count - oldest, oldest);
        return straight;
    }

    private int[] unwrap(int[] ring, int capacity) {
        int[] straight = Arrays.copyOfRange(ring, oldest, oldest + capacity);
        System.arraycopy(ring, 0, straight, count - oldest, oldest);
        return straight;
    }

    /** The traced events of a message in chronological order; only the latest if there are very many. */
    public List<DeliveryTraceEntry> of(long number) {
        ArrayDeque<DeliveryTraceEntry> found = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            int at = oldest + i & events.length - 1;
            if (number >= numbers[at] && number < numbers[at] + counts[at]) {
                found.add(new DeliveryTraceEntry(number, timesMs[at], positions[at], known[events[at]]));
                if (found.size() > MAX_REPORTED_EVENTS) {
                    found.remove();
                }
            }
        }
        return List.copyOf(found);
    }
}
