package io.epona.broker.flow;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.runtime.HeapBudget;
import io.epona.broker.runtime.HeapBudget.Use;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;
import java.util.function.BooleanSupplier;

/** Rejects the sends of one session for which the disk or the heap budget has no room. Event loop only. */
public final class SendCapacityCheck {
    private final BooleanSupplier isConsuming;
    private final ProducerThrottle throttle;
    private final HeapBudget heap;

    /** @param isConsuming whether the session has unacknowledged deliveries */
    public SendCapacityCheck(ProducerThrottle throttle, BooleanSupplier isConsuming) {
        this.isConsuming = isConsuming;
        this.throttle = throttle;
        this.heap = throttle.heap();
    }

    /** Admits a message whose sender waits for the outcome. */
    public void admitConfirmed(StoredMessage message, SendDestination target) throws RequestRejectedException {
        throttle.checkRoomFor(message, target.queues().size());
        charge(target.queues().size());
    }

    /** Admits all of these messages or none. It leaves the reserve, and the reason for a rejection, to single sends. */
    public boolean tryAdmitBatch(int count, int length, SendDestination target, boolean isTransacted) {
        int queueCount = target.queues().size();
        long entryCount = (long) count * (isTransacted ? 1 : queueCount);
        return throttle.hasRoomFor(count, length, queueCount)
                && heap.tryCharge(Use.STORAGE, ObjectSizeEstimates.ENTRY * entryCount);
    }

    /** Until the commit the message is one entry, however many subscriptions it is for. */
    public void admitTransacted(StoredMessage message, SendDestination target) throws RequestRejectedException {
        throttle.checkRoomFor(message, target.queues().size());
        charge(1);
    }

    /** A rejection would drop the message silently, so it may use the reserve until its sender awaits confirmations. */
    public void admitUnconfirmed(StoredMessage message, SendDestination target) throws RequestRejectedException {
        int entryCount = target.queues().size();
        throttle.checkRoomFor(message, entryCount);
        if (entryCount > 0) {
            heap.charge(Use.DRAINING, (long) ObjectSizeEstimates.ENTRY * entryCount);
        }
    }

    /** A consumer that replies or forwards may use the reserve: it could not drain its queue otherwise. */
    private void charge(int entryCount) throws RequestRejectedException {
        long bytes = (long) ObjectSizeEstimates.ENTRY * entryCount;
        if (bytes > 0
                && !heap.tryCharge(Use.STORAGE, bytes)
                && !(isConsuming.getAsBoolean() && heap.tryCharge(Use.DRAINING, bytes))) {
            throw heap.reject(ErrorCode.RESOURCES_EXHAUSTED, bytes);
        }
    }

    /** Whether further messages may wait in memory behind one whose destination is full. */
    public boolean tryChargeBlockedSend() {
        return heap.tryCharge(Use.DRAINING, ObjectSizeEstimates.ENTRY);
    }

    /** Whether the next send might be rejected, because the heap or the destination (may be null) is nearly full. */
    public boolean isNearLimit(SendDestination target) {
        return target != null && target.sendGate() != null && target.sendGate().needsSynchronousSends()
                || heap.isNear();
    }
}
