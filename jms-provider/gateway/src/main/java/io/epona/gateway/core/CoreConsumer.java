package io.epona.gateway.core;

import io.epona.protocol.Protocol;
import java.util.ArrayDeque;

/**
 * A consumer in the core. A client's credit is absolute and may shrink, whereas the core's only adds up. So the
 * difference is granted, and a surplus is revoked with {@code Look}, after which what has arrived in excess is released.
 */
public final class CoreConsumer implements MessageSource {
    private static final int MAX_GRANTED_MESSAGES = 16_384;

    private final ConsumerContext connection;
    private final CoreFrameWriter frames;
    private final PendingRequests requests;
    private final int number;
    private final Runnable onAvailable;
    private final ArrayDeque<CoreDelivery> arrived = new ArrayDeque<>();

    private boolean isOpen;
    private boolean isClosed;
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
    private boolean isAwaitingRoom;
    private int reservedBytes;

    /** Null unless the client drains. */
    private Runnable onDrained;

    CoreConsumer(
            ConsumerContext connection,
            CoreFrameWriter frames,
            PendingRequests requests,
            int number,
            Runnable onAvailable) {
        this.connection = connection;
        this.frames = frames;
        this.requests = requests;
        this.number = number;
        this.onAvailable = onAvailable;
    }

    int number() {
        return number;
    }

    boolean isClosed() {
        return isClosed;
    }

    void onOpened(boolean isAccepted) {
        isOpen = isAccepted;
        if (isAccepted) {
            connection.consumers().onChanged(this);
        } else {
            isClosed = true;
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
        if (firstDeferredId == 0 && (length <= reservedBytes || connection.tryAdmit(length))) {
            arrived.add(delivery);
            count(length);
        } else if (firstDeferredId == 0) {
            firstDeferredId = delivery.id();
            deferredLength = length;
        }
        lastArrivedId = delivery.id();
        reserve(0);
        connection.consumers().onChanged(this);
    }

    private void onRoom() {
        isAwaitingRoom = false;
        if (!isClosed) {
            reserve(deferredLength);
        }
        connection.consumers().onChanged(this);
    }

    private void reserve(int bytes) {
        connection.addPrefetched(bytes - reservedBytes);
        reservedBytes = bytes;
    }

    private void count(long bytes) {
        arrivedBytes += bytes;
        connection.addPrefetched(bytes);
    }

    void notifyAvailable() {
        if (credit > 0 && !arrived.isEmpty()) {
            onAvailable.run();
        }
    }

    @Override
    public CoreDelivery poll() {
        CoreDelivery delivery = credit > 0 ? arrived.poll() : null;
        if (delivery != null || isWritingLong) {
            isWritingLong = delivery != null && delivery.message().length > Protocol.LARGE_FRAME_LENGTH;
            connection.consumers().onChanged(this);
        }
        if (delivery != null) {
            credit--;
            lastPolledId = delivery.id();
            count(-delivery.message().length);
        }
        return delivery;
    }

    void reconcileCredit() {
        if (!isOpen || isClosed || isLooking) {
            return;
        } else if (grantedMessages > 0 && (firstDeferredId != 0 || arrived.size() + grantedMessages > credit)) {
            look();
            isLookEmpty = false;
            return;
        }
        // No delivery is on its way now, so none can overtake those that are released.
        releaseSurplus();
        if ((isWritingLong || isAwaitingRoom) && credit > 0) {
            return;
        } else if (reservedBytes > 0) {
            // The response ends the reservation, since another consumer may have taken the message.
            grant();
            look();
            isLookEmpty = false;
        } else if (onDrained == null) {
            grant();
        } else if (credit == 0 || arrived.isEmpty() && isLookEmpty) {
            Runnable task = onDrained;
            onDrained = null;
            credit = 0;
            task.run();
        } else if (arrived.isEmpty()) {
            // One Look may end early, at the byte credit.
            grant();
            look();
        }
    }

    private void releaseSurplus() {
        if (firstDeferredId != 0) {
            frames.settle(number, firstDeferredId, lastArrivedId, Settlement.RELEASE);
            firstDeferredId = 0;
            isAwaitingRoom = true;
            connection.awaitRoom(deferredLength, this::onRoom);
        }
        while (arrived.size() > credit) {
            CoreDelivery surplus = arrived.removeLast();
            count(-surplus.message().length);
            settle(surplus.id(), Settlement.RELEASE);
        }
    }

    private void grant() {
        long window = connection.prefetchBytes();
        long messages = Math.max(0, Math.min(credit, MAX_GRANTED_MESSAGES) - arrived.size() - grantedMessages);
        long bytes = Math.max(0, window - arrivedBytes - grantedBytes);
        if (messages > 0 || grantedMessages > 0 && bytes > window / 4) {
            grantedMessages += messages;
            grantedBytes += bytes;
            frames.consumerCredit(number, messages, bytes);
        }
    }

    private void look() {
        isLooking = true;
        isLookEmpty = true;
        int request = requests.add(error -> {
            isLooking = false;
            grantedMessages = 0;
            grantedBytes = 0;
            reserve(0);
            connection.consumers().onChanged(this);
        });
        frames.look(request, number);
    }

    @Override
    public void settle(long deliveryId, Settlement settlement) {
        frames.settle(number, deliveryId, deliveryId, settlement);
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
        count(-arrivedBytes);
        reserve(0);
        connection.consumers().remove(this);
        frames.closeConsumer(requests.add(onStopped), number, lastPolledId);
    }
}
