package io.epona.gateway.budget;

/**
 * The quota of deliveries that one consumer or browser may fetch. A delivery's length is known only when it arrives, so
 * the receiver returns one that is not {@linkplain #tryAdmit admitted} to the core, and fetches it again once it has a
 * {@linkplain #tryReserve reservation}.
 */
public final class DeliveryQuota {
    /** A socket's kernel buffers take this much, even if its client is busy. More unsettled bytes are a prefetch. */
    static final int SHORT_LENGTH = 64 * 1024;

    static final int MAX_WINDOW = 256 * 1024;

    private final SocketBudget budget;
    private final Account account;
    private final Lane needed;
    private final Lane prefetch;
    private final boolean isWorkQueue;
    private final Runnable onChanged;
    private int arrivedCount;
    private long arrivedBytes;
    private long unsettledCount;
    private int lastLength;
    private boolean hasPolled;
    private boolean isClosed;

    // The delivery that was refused: first it has a request, and then a reservation.
    private int wantedLength;
    private DeliveryPool.Request request;
    private DeliveryPool.Charge reservation;

    DeliveryQuota(SocketBudget budget, Account account, String source, boolean isWorkQueue, Runnable onChanged) {
        this.budget = budget;
        this.account = account;
        this.needed = new Lane(source, false);
        this.prefetch = needed.sibling();
        this.isWorkQueue = isWorkQueue;
        this.onChanged = onChanged;
    }

    /** How many more messages may be polled before one is settled. */
    public long allowance() {
        return budget.unsettled().allowance(needed.source(), unsettledCount);
    }

    /** How many polled messages have yet to be settled. */
    public long unsettledCount() {
        return unsettledCount;
    }

    /** Asks to be told when the {@link #allowance} is no longer 0. */
    public void awaitAllowance() {
        if (!isClosed) {
            budget.unsettled().pause(this);
        }
    }

    /**
     * How many bytes may be fetched ahead. While the socket is full this is 0, and the receiver is told when it
     * changes.
     */
    public long window() {
        if (account.isBacklogged() && reservation == null) {
            account.awaitDrain(this);
            return 0;
        }
        return windowWhenDrained();
    }

    private long windowWhenDrained() {
        DeliveryPool pool = budget.shortDeliveries();
        long forNeeded = Math.min(pool.free(needed) / 4, SHORT_LENGTH - unsettledCount * lastLength);
        return Math.max(1, Math.min(MAX_WINDOW, Math.max(pool.free(prefetch) / 4, forNeeded)));
    }

    /** Whether the client has enough to work on without a further message of the latest length. */
    public boolean isPrefetching() {
        return (unsettledCount + arrivedCount) * lastLength >= SHORT_LENGTH;
    }

    private Lane lane() {
        return isPrefetching() ? prefetch : needed;
    }

    /** Counts a delivery that has arrived, unless there is no room. Ends the reservation. */
    public boolean tryAdmit(int length) {
        if (isClosed) {
            return false;
        }
        lastLength = length;
        DeliveryPool pool = budget.poolFor(length);
        boolean isAdmitted = reservation != null && length <= wantedLength && pool == budget.poolFor(wantedLength);
        endReservation();
        if (!isAdmitted) {
            boolean fitsSocket = !account.isBacklogged() || account.outputBytes() + length <= 2 * windowWhenDrained();
            isAdmitted = fitsSocket && pool.admits(lane(), BudgetLimits.costOf(length));
        }
        if (isAdmitted) {
            account.onArrived(lane(), length, isWorkQueue && hasPolled);
            arrivedCount++;
            arrivedBytes += length + BudgetLimits.FRAME_BYTES;
        }
        budget.admitWaiting();
        return isAdmitted;
    }

    /** Whether room is reserved for a delivery that was refused. If not, the receiver is told when to ask again. */
    public boolean tryReserve(int length) {
        if (!isClosed
                && reservation == null
                && (request == null || request.lane() != lane() || account.isBacklogged())) {
            cancel();
            if (account.isBacklogged()) {
                account.awaitDrain(this);
            } else {
                wantedLength = length;
                request = new DeliveryPool.Request(account, lane(), BudgetLimits.costOf(length), this::onAdmitted);
                budget.poolFor(length).enqueue(request);
            }
        }
        return reservation != null;
    }

    private void onAdmitted() {
        reservation = budget.poolFor(wantedLength).newCharge();
        reservation.moveTo(request.lane());
        reservation.set(BudgetLimits.costOf(wantedLength));
        request = null;
        wake();
    }

    /** Gives up the reservation, or the wait for it. */
    public void cancel() {
        if (request != null) {
            budget.poolFor(wantedLength).cancel(request);
            request = null;
        }
        endReservation();
        budget.admitWaiting();
    }

    private void endReservation() {
        if (reservation != null) {
            reservation.set(0);
            reservation = null;
        }
    }

    /** The protocol has taken an admitted delivery, which is unsettled from now on. */
    public void onPolled(int length) {
        if (!isClosed) {
            onDropped(length);
            hasPolled = true;
            account.onPolled(length);
            addUnsettled(1);
        }
    }

    /** An admitted delivery is dropped instead of polled. */
    public void onDropped(int length) {
        if (!isClosed) {
            arrivedCount--;
            arrivedBytes -= length + BudgetLimits.FRAME_BYTES;
            account.onDropped(length + BudgetLimits.FRAME_BYTES);
        }
    }

    /** A polled delivery has been settled, or handed to a transaction. */
    public void onSettled() {
        if (unsettledCount > 0) {
            addUnsettled(-1);
            if (budget.unsettled().unpause(this) || request != null) {
                wake();
            }
        }
    }

    private void addUnsettled(long change) {
        unsettledCount += change;
        account.addUnsettled(change);
        budget.unsettled().add(needed.source(), change);
    }

    void wake() {
        onChanged.run();
    }

    /** Frees everything. Later calls have no effect on the budget. */
    public void close() {
        isClosed = true;
        account.onDropped(arrivedBytes);
        arrivedBytes = 0;
        if (unsettledCount > 0) {
            addUnsettled(-unsettledCount);
        }
        budget.unsettled().unpause(this);
        account.forget(this);
        cancel();
    }
}
