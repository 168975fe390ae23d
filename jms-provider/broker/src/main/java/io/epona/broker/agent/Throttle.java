package io.epona.broker.agent;

import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageMemory;
import io.epona.journal.Journal;
import io.epona.protocol.ErrorCode;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/** Withholds credit from producers while the broker has no room for more, and refuses what would find none. */
public final class Throttle {
    /** What a record says beside the message: always, and for each queue. */
    private static final int RECORD_OVERHEAD = 128;

    private static final int QUEUE_OVERHEAD = 16;

    /** What nobody waits for should not have others wait for longer than it takes to write so much. */
    private static final int BACKGROUND_LIMIT = 512 * 1024;

    /** A producer that waits for credit. */
    public interface Waiter {
        /** There is room again. */
        void grantCredit();
    }

    private final Journal journal;
    private final MessageMemory memory;
    private final boolean canSpill;
    private final HeapBudget heap;
    private final Set<Waiter> waiting = new LinkedHashSet<>();

    public Throttle(Journal journal, MessageMemory memory, CoreSettings settings, EpochClock clock) {
        this.journal = journal;
        this.memory = memory;
        this.canSpill = settings.isDurable();
        this.heap = new HeapBudget(settings.heapBudget(), memory, clock);
    }

    public HeapBudget heap() {
        return heap;
    }

    /** Whether producers must wait; it then hears when they need not any more. */
    public boolean mustWait(Waiter waiter) {
        boolean isClosed = isClosed();
        if (isClosed) {
            waiting.add(waiter);
        }
        return isClosed;
    }

    private boolean isClosed() {
        return journal.isSaturated() || memory.isFull() && (!canSpill || journal.isFull());
    }

    /** Whether the disk has so much to do that work in the background should pause for a moment. */
    public boolean isDiskBusy() {
        return journal.appendPosition() - journal.durablePosition() > BACKGROUND_LIMIT;
    }

    /** Whether the disk has no room for more messages, only for what makes room. */
    public boolean isDiskFull() {
        return journal.isFull();
    }

    /** Whether so many bytes of messages can be written in one group, however short segments are. */
    public boolean hasRoomFor(long length) {
        return journal.hasRoomFor(length);
    }

    /** Refuses a message that needs a segment of its own, if the disk has no room for that. */
    public void checkRoomFor(StoredMessage message, int queueCount) throws RefusedException {
        long length = message.length() + RECORD_OVERHEAD + (long) QUEUE_OVERHEAD * queueCount;
        if (!hasRoomFor(length)) {
            throw new RefusedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "no room for the message: length=" + length + " " + describeSpace());
        }
    }

    public String describeSpace() {
        return journal.describeSpace();
    }

    public String describeFullDisk() {
        return "disk is full, consume or free space: " + describeSpace();
    }

    /** Lets the waiting producers go on if there is room again. */
    public void reopen() {
        if (!waiting.isEmpty() && !isClosed()) {
            for (Waiter waiter : waiting) {
                waiter.grantCredit();
            }
            waiting.clear();
        }
    }

    /** How many producers wait for credit. */
    public int waitingCount() {
        return waiting.size();
    }

    public void forget(Waiter waiter) {
        waiting.remove(waiter);
    }
}
