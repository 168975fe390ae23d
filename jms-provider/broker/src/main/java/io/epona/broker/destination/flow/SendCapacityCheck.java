package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.HeapBudget.Use;
import io.epona.protocol.ErrorCode;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Rejects the sends of one session for which the heap budget has no room. Event loop only. */
public final class SendCapacityCheck {
    private final BooleanSupplier isConsuming;

    private final HeapBudget heap;

    /** The reason why messages were not admitted. The caller may try fewer instead of rejecting them. */
    @FunctionalInterface
    public interface Shortage {
        /** Creates the rejection, and counts it. */
        RequestRejectedException rejection();
    }

    /** @param isConsuming whether the session has unacknowledged deliveries */
    public SendCapacityCheck(ProducerThrottle throttle, BooleanSupplier isConsuming) {
        this.isConsuming = isConsuming;
        this.heap = throttle.heap();
    }

    /**
     * Charges the heap for all of these messages or none.
     *
     * @param idCount how many have a duplicate id
     * @return null if they are admitted
     */
    public Shortage admit(SendMode mode, SendDestination destination, int count, int idCount) {
        long idBytes = (long) ObjectSizeEstimates.DUPLICATE_ID * idCount;
        if (idCount > 0 && !tryCharge(mode, idBytes)) {
            return () -> heap.reject(ErrorCode.RESOURCES_EXHAUSTED, idBytes);
        }

        long bytes = entryBytes(mode, destination, count);
        return bytes == 0 || tryCharge(mode, bytes) ? null : () -> heap.reject(ErrorCode.RESOURCES_EXHAUSTED, bytes);
    }

    /** Until the commit a transacted message is one entry, however many subscriptions it is for. */
    private static long entryBytes(SendMode mode, SendDestination destination, int count) {
        return (long) ObjectSizeEstimates.ENTRY * count * (mode == SendMode.TRANSACTED ? 1 : destination.maxFanOut());
    }

    private boolean tryCharge(SendMode mode, long bytes) {
        if (mode == SendMode.UNCONFIRMED) {
            // A rejection would drop the message silently, so it may use the reserve until its sender awaits
            // confirmations.
            return heap.tryCharge(Use.DRAINING, bytes);
        }
        // A consumer that replies or forwards may use the reserve: it could not drain its queue otherwise.
        return heap.tryCharge(Use.STORAGE, bytes) || isConsuming.getAsBoolean() && heap.tryCharge(Use.DRAINING, bytes);
    }

    /** Whether further messages may wait in memory behind one whose destination is full. */
    public boolean tryChargeBlockedSend() {
        return heap.tryCharge(Use.DRAINING, ObjectSizeEstimates.ENTRY);
    }

    /** Whether the next send might be rejected, because the heap or one of these destinations is nearly full. */
    public boolean isNearLimit(List<SendDestination> destinations) {
        for (int i = 0; i < destinations.size(); i++) {
            DestinationSendGate gate = destinations.get(i).sendGate();
            if (gate != null && gate.needsSynchronousSends()) {
                return true;
            }
        }
        return heap.isNear();
    }
}
