package io.epona.broker.transaction.large;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Visits the messages of a large transaction in send order, without waiting for the disk. The transaction may grow or
 * end between the steps. Event loop only.
 */
public final class LargeTransactionScan {
    /** A gate is tested in each duty cycle, and one follows every parked task. */
    private static final Runnable DUTY_CYCLE = () -> {};

    private long lastOrdinal;

    /** Visits what is in memory. Returns whether that was all; if not, the caller may park. */
    public boolean step(List<DestinationSends> parts, QueuedMessageReader reader, QueueEntryVisitor visitor) {
        for (LargeTransactionIterator each = new LargeTransactionIterator(parts, lastOrdinal); each.next(); ) {
            if (!reader.fetch(each.chunk(), each.index())) {
                return false;
            }
            lastOrdinal = each.chunk().number(each.index());
            visitor.onEntry(each.chunk(), each.index());
        }
        return true;
    }

    /** Takes a step. Returns null if that was the last, and otherwise a gate that takes the others, and then opens. */
    public static DestinationSendGate gateFor(BooleanSupplier step, QueuedMessageReader reader) {
        BooleanSupplier isReading = () -> {
            boolean isComplete = step.getAsBoolean();
            if (!isComplete) {
                reader.park(DUTY_CYCLE);
            }
            return !isComplete;
        };
        return isReading.getAsBoolean() ? DestinationSendGate.closedWhileReading(isReading) : null;
    }
}
