package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.journal.Journal;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * The capacity that all producers share. Withholds all credit while the journal or the message memory is saturated.
 * Event loop only.
 */
public final class ProducerThrottle {

    /**
     * Background work pauses above this many bytes not yet durable, which bounds the latency that it adds for clients.
     */
    private static final int BACKGROUND_LIMIT = 512 * 1024;

    /**
     * How many messages may arrive in excess of one per microsecond. Their numbers then run up to 0.1 s ahead of the
     * clock, which is less than a restart or failover takes.
     */
    private static final long BURST = 100_000;

    /** The most bytes that may await the disk when a send that cannot wait is copied by routes. */
    private static final long COPY_BACKLOG_LIMIT = 64L * 1024 * 1024;

    /** A producer that waits for credit. */
    public interface Waiter {
        /** Called when there is room again. */
        void grantCredit();
    }

    private final BrokerEventLoop loop;
    private final Journal journal;
    private final DiskReserve reserve;
    private final InMemoryMessageStore memory;
    private final boolean canSpill;
    private final HeapBudget heap;
    private final Runnable refineNumbers;
    private final DestinationSendGate journalGate;
    private final Set<Waiter> waiting = new LinkedHashSet<>();

    /** The messages beyond the ingest rate at the time {@link #excessUs}, plus those since. */
    private long excess;

    private long excessUs;

    /** @param refineNumbers changes to fine message numbers */
    public ProducerThrottle(
            BrokerEventLoop loop,
            Journal journal,
            DiskReserve reserve,
            InMemoryMessageStore memory,
            CoreSettings settings,
            EpochClock clock,
            Runnable refineNumbers) {
        this.refineNumbers = refineNumbers;
        this.loop = loop;
        this.excessUs = TimeUnit.NANOSECONDS.toMicros(loop.nanoTime());
        this.journal = journal;
        this.reserve = reserve;
        this.journalGate =
                DestinationSendGate.brieflyClosedWhile(() -> journal.isSaturated(), () -> "journal is saturated");
        this.memory = memory;
        this.canSpill = settings.isDurable();
        this.heap = new HeapBudget(settings.heapBudget(), memory, clock);
    }

    public DiskReserve reserve() {
        return reserve;
    }

    public HeapBudget heap() {
        return heap;
    }

    /** Whether producers must wait. If so, the waiter is granted credit when there is room again. */
    public boolean mustWait(Waiter waiter) {
        refineIfRateExceeded();
        boolean isClosed = isClosed();
        if (isClosed) {
            waiting.add(waiter);
        }
        return isClosed;
    }

    private boolean isClosed() {
        return journal.isSaturated() || memory.isFull() && (!canSpill || journal.isFull());
    }

    /**
     * Admits a send that routes multiply. Credit counts only the original, so it does not bound the journal's buffers.
     *
     * @param transactionLength the size of the earlier sends and copies of its transaction
     * @return the gate that a confirmed send must wait for, or null
     */
    public DestinationSendGate admitCopies(SendMode mode, long transactionLength) throws RequestRejectedException {
        if (mode == SendMode.CONFIRMED) {
            return journalGate.isOpen() ? null : journalGate;
        } else if (journal.appendPosition() - journal.durablePosition() > COPY_BACKLOG_LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    (transactionLength > COPY_BACKLOG_LIMIT ? ReasonTexts.PERMANENT : "")
                            + "routed copies arrive faster than the disk takes them, send fewer at once: limit="
                            + COPY_BACKLOG_LIMIT);
        }
        return null;
    }

    /** Counts a message that a client has sent. */
    void onMessage() {
        excess++;
    }

    /**
     * Changes to fine numbers if more than a million messages arrive per second. Coarse ones would run ahead of the
     * clock, and a restart could reuse those of lost messages.
     */
    private void refineIfRateExceeded() {
        long nowUs = TimeUnit.NANOSECONDS.toMicros(loop.nanoTime());
        excess = Math.max(0, excess - (nowUs - excessUs));
        excessUs = nowUs;
        if (excess > BURST) {
            refineNumbers.run();
        }
    }

    /** Whether the write backlog is large enough for background work to pause briefly. */
    public boolean isDiskBusy() {
        return journal.appendPosition() - journal.durablePosition() > BACKGROUND_LIMIT;
    }

    public String describeSpace() {
        return journal.describeSpace();
    }

    /** Grants credit to the waiting producers if there is room again. */
    void reopen() {
        if (!waiting.isEmpty() && !isClosed()) {
            for (Waiter waiter : waiting) {
                waiter.grantCredit();
            }
            waiting.clear();
        }
    }

    /** Returns the number of producers waiting for credit. */
    int waitingCount() {
        return waiting.size();
    }

    public void forget(Waiter waiter) {
        waiting.remove(waiter);
    }
}
