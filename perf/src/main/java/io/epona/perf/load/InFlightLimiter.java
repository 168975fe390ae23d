package io.epona.perf.load;

import io.epona.harness.ledger.SentMessages;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the number of messages in flight. Without a limit, a provider that accepts messages faster than it delivers
 * them would be measured filling its memory and then its disk. Shared by all producer threads.
 */
final class InFlightLimiter {
    /** Summing all counters for every message would be too expensive. */
    private static final int CHECK_INTERVAL = 16;

    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final long limit;
    private final double deliveriesPerMessage;
    private final List<SentMessages> sent;
    private final List<ReceiptCheck> received;

    /** @param limit maximum messages in flight; 0: no limit */
    InFlightLimiter(long limit, double deliveriesPerMessage, List<SentMessages> sent, List<ReceiptCheck> received) {
        this.limit = limit;
        this.deliveriesPerMessage = deliveriesPerMessage;
        this.sent = sent;
        this.received = received;
    }

    /** Blocks while the limit is reached. Returns early if the thread is interrupted. */
    void await(long sequence) {
        if (limit > 0 && sequence % CHECK_INTERVAL == 0) {
            awaitBelow(limit);
        }
    }

    /** Blocks until fewer than this many messages are in flight, or the thread is interrupted. */
    void awaitBelow(long inFlightLimit) {
        while (inFlight() >= inFlightLimit && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /**
     * The number of messages confirmed but not yet received by all their consumers. Uncommitted sends are excluded:
     * they cannot be received, so a producer that waited for them would deadlock.
     */
    long inFlight() {
        long deliveries = 0;
        for (ReceiptCheck receipts : received) {
            deliveries += receipts.received();
        }
        long messages = 0;
        for (SentMessages stream : sent) {
            messages += stream.confirmedCount();
        }
        // A message can be received before its send is confirmed.
        return Math.max(0, messages - (long) (deliveries / deliveriesPerMessage));
    }
}
