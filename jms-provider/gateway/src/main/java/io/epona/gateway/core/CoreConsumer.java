package io.epona.gateway.core;

import io.epona.gateway.budget.DeliveryQuota;
import io.epona.gateway.message.Address;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.util.ArrayDeque;

/**
 * A consumer in the core. A client's credit is absolute and may shrink, whereas the core's only adds up. So the
 * difference is granted, and a surplus is revoked with {@code Look}, after which what has arrived in excess is
 * released.
 */
public final class CoreConsumer implements MessageSource {
    private static final int MAX_GRANTED_MESSAGES = 16_384;

    private final ConsumerContext connection;
    private final CoreFrameWriter frames;
    private final PendingRequests requests;
    private final int number;
    private final Address address;
    private final Runnable onAvailable;
    private final DeliveryQuota quota;
    private final ArrayDeque<CoreDelivery> arrived = new ArrayDeque<>();

    private boolean isOpen;
    private boolean isClosed;
    private boolean isTimedOut;
    private Completion onTimedOut = Completion.IGNORED;
    private long credit;
    private long arrivedBytes;
    private long lastArrivedId;
    private long lastPolledId;

    // The core's credit, not counting deliveries that are on their way.
    private long grantedMessages;
    private long grantedBytes;

    private boolean isLooking;
    /**
     * Whether the latest poll has returned a large message. The next is not fetched until that is written, since the
     * gateway's buffers may hold only one.
     */
    private boolean isWritingLong;
    /** Whether the latest {@code Look} began after the credit was set, and has found nothing. */
    private boolean isLookEmpty;
    // Deliveries that the gateway had no room for. They are released, and fetched again once it has.
    private long firstDeferredId;
    private int deferredLength;

    /** Null unless the client drains. */
    private Runnable onDrained;

    CoreConsumer(
            ConsumerContext connection,
            CoreFrameWriter frames,
            PendingRequests requests,
            int number,
            ConsumerSpec spec,
            Runnable onAvailable) {
        this.connection = connection;
        this.frames = frames;
        this.requests = requests;
        this.number = number;
        this.address = spec.address();
        this.onAvailable = onAvailable;
        this.quota = connection
                .account()
                .openQuota(
                        spec.source(),
                        spec.isWorkQueue(),
                        () -> connection.consumers().onChanged(this));
    }

    int number() {
        return number;
    }

    /** Whether a transaction can still acknowledge the polled deliveries. */
    boolean holdsDeliveries() {
        return !isClosed && !isTimedOut;
    }

    /** Sets the task that closes this consumer at an acknowledgement timeout, and reports the error to the client. */
    public void whenTimedOut(Completion task) {
        onTimedOut = task;
    }

    /**
     * Any open transaction may have the sends that result from the overdue message, and a client's library may drop
     * the acknowledgement of a closed consumer. So none of them may commit, or the redelivery would repeat those sends.
     */
    void timeOut(long timeoutMs) {
        CoreError error = new CoreError(
                ErrorCode.CONSUMER_TIMED_OUT,
                "acknowledgement timeout: destination=" + address.name() + " ackTimeoutMs=" + timeoutMs);
        isTimedOut = true;
        connection.failTransactions(error);
        onTimedOut.done(error);
    }

    void onOpened(boolean isAccepted) {
        isOpen = isAccepted;
        if (isAccepted) {
            connection.consumers().onChanged(this);
        } else {
            isClosed = true;
            quota.close();
            connection.consumers().remove(this);
        }
    }

    @Override
    public void setCredit(long messages) {
        credit = messages;
        drain(null);
    }

    @Override
    public void drain(Runnable task) {
        onDrained = task;
        isLookEmpty = false;
        connection.consumers().onChanged(this);
    }

    void onDelivery(CoreDelivery delivery, int storedLength) {
        grantedMessages--;
        grantedBytes -= storedLength;
        isLookEmpty = false;
        int length = delivery.message().length;
        if (firstDeferredId == 0 && quota.tryAdmit(length)) {
            arrived.add(delivery);
            arrivedBytes += length;
        } else if (firstDeferredId == 0) {
            firstDeferredId = delivery.id();
            deferredLength = length;
        }
        lastArrivedId = delivery.id();
        connection.consumers().onChanged(this);
    }

    void notifyAvailable() {
        if (credit > 0 && !arrived.isEmpty()) {
            onAvailable.run();
        }
    }

    @Override
    public CoreDelivery poll() {
        CoreDelivery delivery = credit > 0 && !arrived.isEmpty() && quota.allowance() > 0 ? arrived.remove() : null;
        // One that is held back must be released, and its consumer paused.
        if (delivery != null || isWritingLong || credit > 0 && !arrived.isEmpty()) {
            isWritingLong = delivery != null && delivery.message().length > Protocol.LARGE_FRAME_LENGTH;
            connection.consumers().onChanged(this);
        }
        if (delivery != null) {
            credit--;
            lastPolledId = delivery.id();
            arrivedBytes -= delivery.message().length;
            quota.onPolled(delivery.message().length);
        }
        return delivery;
    }

    void reconcileCredit() {
        if (!isOpen || isClosed || isLooking) {
            return;
        }
        long wanted = Math.min(credit, quota.allowance());
        if (grantedMessages > 0
                && (firstDeferredId != 0 || arrived.size() + grantedMessages > credit || arrived.size() > wanted)) {
            look();
            isLookEmpty = false;
            return;
        }
        // No delivery is on its way now, so none can overtake those that are released.
        releaseSurplus(wanted);
        if (wanted == 0) {
            pause();
        } else if (!isWritingLong) {
            fetch(wanted);
        }
    }

    private void fetch(long wanted) {
        if (deferredLength > 0) {
            fetchDeferred(wanted);
        } else if (onDrained == null) {
            grant(wanted);
        } else if (arrived.isEmpty() && isLookEmpty) {
            endDrain();
        } else if (arrived.isEmpty() && grant(wanted)) {
            // One Look may end early, at the byte credit.
            look();
        }
    }

    private void pause() {
        quota.cancel();
        if (credit > 0) {
            quota.awaitAllowance();
        }
        endDrain();
    }

    private void fetchDeferred(long wanted) {
        if (arrived.isEmpty() && quota.tryReserve(deferredLength)) {
            deferredLength = 0;
            // The response ends the reservation, since another consumer may have taken the message.
            grant(wanted);
            look();
            isLookEmpty = false;
        } else if (arrived.isEmpty() && quota.isPrefetching()) {
            // There may be no room until the client settles, which it does not while it waits for the drain.
            endDrain();
        }
    }

    private void endDrain() {
        Runnable task = onDrained;
        if (task != null) {
            onDrained = null;
            credit = 0;
            quota.cancel();
            task.run();
        }
    }

    private void releaseSurplus(long wanted) {
        if (firstDeferredId != 0) {
            frames.settle(number, firstDeferredId, lastArrivedId, Settlement.RELEASE);
            firstDeferredId = 0;
        }
        while (arrived.size() > wanted) {
            CoreDelivery surplus = arrived.removeLast();
            arrivedBytes -= surplus.message().length;
            quota.onDropped(surplus.message().length);
            frames.settle(number, surplus.id(), surplus.id(), Settlement.RELEASE);
        }
    }

    /** Returns false while the client's socket is full. */
    private boolean grant(long wanted) {
        long window = quota.window();
        long messages = Math.max(0, Math.min(wanted, MAX_GRANTED_MESSAGES) - arrived.size() - grantedMessages);
        long bytes = Math.max(0, window - arrivedBytes - grantedBytes);
        if (window > 0 && (messages > 0 || grantedMessages > 0 && bytes > window / 4)) {
            grantedMessages += messages;
            grantedBytes += bytes;
            frames.consumerCredit(number, messages, bytes);
        }
        return window > 0;
    }

    private void look() {
        isLooking = true;
        isLookEmpty = true;
        int request = requests.add(_ -> {
            isLooking = false;
            grantedMessages = 0;
            grantedBytes = 0;
            quota.cancel();
            connection.consumers().onChanged(this);
        });
        frames.look(request, number);
    }

    @Override
    public void settle(long deliveryId, Settlement settlement) {
        frames.settle(number, deliveryId, deliveryId, settlement);
        connection.readBatching().onMessage(quota.unsettledCount() + Math.min(credit, quota.allowance()));
        quota.onSettled();
    }

    void onAcknowledgedInTransaction() {
        quota.onSettled();
    }

    @Override
    public void close(Completion onClosed) {
        if (isClosed) {
            onClosed.done(null);
            return;
        }
        connection.loadIntoTransactions(this);
        stop(error -> connection.consumers().whenSettled(() -> onClosed.done(error)));
        if (lastPolledId > 0) {
            frames.settle(number, 1, lastPolledId, Settlement.ABANDON);
        }
    }

    /** Ends the deliveries, and requeues those that were not polled. */
    void stop(Completion onStopped) {
        isClosed = true;
        arrived.clear();
        quota.close();
        connection.consumers().remove(this);
        frames.closeConsumer(requests.add(onStopped), number, lastPolledId);
    }
}
