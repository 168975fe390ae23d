package io.epona.gateway.budget;

import io.epona.protocol.ErrorCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** One socket's part of the budget. */
public final class Account {
    /** A socket may always hold this much input, so that acknowledgements and heartbeats get through. */
    public static final int INPUT_FLOOR = 4 * 1024;

    /** So much state belongs to the heap that each socket is allowed anyway. */
    static final int STATE_FLOOR = 4 * 1024;

    private static final int MIN_UNREAD_RESPONSES = 16 * 1024;
    private static final int MAX_UNREAD_RESPONSES = 1024 * 1024;

    private final SocketBudget budget;
    private final Peer peer;
    private final long number;
    private final InputPool.Input input;
    private final Progress outputProgress;
    private final DeliveryPool.Charge shortCharge;
    private final DeliveryPool.Charge longCharge;
    private final Set<DeliveryQuota> quotas = new LinkedHashSet<>();
    private final Set<DeliveryQuota> awaitingDrain = new LinkedHashSet<>();
    private boolean hasLogin;
    private boolean isRemoved;
    private boolean isWorker;
    private boolean isBacklogged;
    private boolean wantsToRead = true;
    private boolean hasPolled;
    private long unsettledCount;
    private long state;

    /** Deliveries that are admitted, and not polled yet. */
    private long arrivedBytes;
    /** The bytes that the protocol and the socket hold. */
    private long writtenBytes;
    /** The part of that which is no more than deliveries; the rest is responses. */
    private long deliveredBytes;

    private long sentBytes;
    /** The value of {@link #sentBytes} at which the last long delivery has left. */
    private long endOfLong;

    Account(SocketBudget budget, Peer peer, long number, LongSupplier clockNs) {
        this.budget = budget;
        this.peer = peer;
        this.number = number;
        this.input = new InputPool.Input(this, peer, new Progress(clockNs));
        this.outputProgress = new Progress(clockNs);
        this.shortCharge = budget.shortDeliveries().newCharge();
        this.longCharge = budget.longDeliveries().newCharge();
    }

    /**
     * Opens the quota of a consumer or browser.
     *
     * @param source identifies what it reads
     * @param isWorkQueue whether the receivers of that source compete for its messages
     * @param onChanged runs when it may be able to fetch again; must not call the budget
     */
    public DeliveryQuota openQuota(String source, boolean isWorkQueue, Runnable onChanged) {
        DeliveryQuota quota = new DeliveryQuota(budget, this, source, isWorkQueue, onChanged);
        quotas.add(quota);
        if (isRemoved) {
            quota.close();
        }
        return quota;
    }

    /** Frees what the consumers and browsers hold, once the connection has ended. Unsent output still counts. */
    public void closeQuotas() {
        List.copyOf(quotas).forEach(DeliveryQuota::close);
    }

    /** Whether the socket is to be read, as of the last {@link #update} or {@link #onRead}. */
    public boolean mayRead() {
        return wantsToRead && !input.isPaused();
    }

    /** The most that the next read may return. */
    public long readLength() {
        return budget.input().readLength(input);
    }

    /** How much input the socket may hold at present before it is paused. */
    public long inputLimit() {
        return budget.input().limit(input);
    }

    /** Whether deliveries should be written without delay, because others may need their room. */
    public boolean isOutputScarce() {
        return longCharge.bytes() > 0
                || budget.shortDeliveries().heldBytes() > budget.limits().shortDeliveries() / 8;
    }

    /** Measures the input after the protocol has processed a read. */
    public void onRead(long bytes) {
        if (!isRemoved) {
            budget.input().update(input, bytes, wantsToRead);
        }
    }

    /** Measures everything, after the socket has been flushed. */
    public void update() {
        if (isRemoved) {
            return;
        }
        long unsent = peer.unsentOutput();
        writtenBytes = unsent + peer.pendingOutput();
        deliveredBytes = hasPolled ? writtenBytes : Math.min(deliveredBytes, writtenBytes);
        hasPolled = false;
        sentBytes = Math.max(sentBytes, peer.sentOutput());
        isBacklogged = unsent > 0;
        chargeOutput();
        wantsToRead = !peer.isCongested() && !hasTooManyUnreadResponses();
        budget.input().update(input, 0, wantsToRead);
        // A client that is blocked in a write may be unable to read, and an AMQP client's window cannot arrive.
        outputProgress.update(outputBytes() > 0 && !input.isPaused(), sentBytes);
        if (!isBacklogged && !awaitingDrain.isEmpty()) {
            awaitingDrain.forEach(DeliveryQuota::wake);
            awaitingDrain.clear();
        }
        budget.admitWaiting();
        long former = state;
        state = Math.max(0, peer.state() - STATE_FLOOR);
        budget.addState(state - former);
    }

    /** Whether the client may keep the state that it has now, which includes a link that it is opening. */
    public boolean admitsState() {
        long ownBytes = peer.state() - STATE_FLOOR;
        return ownBytes <= 0 || budget.admitsState(this, ownBytes);
    }

    /** Measures between flushes, since a partial write causes no event. */
    void refresh() {
        update();
        peer.wake();
    }

    private void chargeOutput() {
        long output = outputBytes();
        boolean hasLongLeft = output == 0 || sentBytes >= endOfLong && output <= 2 * DeliveryQuota.MAX_WINDOW;
        longCharge.set(hasLongLeft ? 0 : Math.min(longCharge.bytes(), BudgetLimits.costOf(output)));
        shortCharge.set(Math.max(0, output - longCharge.bytes()));
    }

    /** Unread deliveries do not count: the acknowledgements of a slow consumer must still be read. */
    private boolean hasTooManyUnreadResponses() {
        long limit = Math.min(MAX_UNREAD_RESPONSES, budget.shortDeliveries().free() / 8);
        return isBacklogged
                && writtenBytes - Math.max(deliveredBytes, longCharge.bytes()) > Math.max(MIN_UNREAD_RESPONSES, limit);
    }

    void onArrived(Lane lane, int length, boolean mayBeWorking) {
        arrivedBytes += length + BudgetLimits.FRAME_BYTES;
        isWorker = mayBeWorking;
        DeliveryPool.Charge charge = chargeIn(budget.poolFor(length));
        charge.moveTo(lane);
        charge.set(charge.bytes() + BudgetLimits.costOf(length));
        endOfLong = charge == longCharge ? sentBytes + outputBytes() : endOfLong;
    }

    void onPolled(int length) {
        writtenBytes += length + BudgetLimits.FRAME_BYTES;
        hasPolled = true;
    }

    void onDropped(long bytes) {
        arrivedBytes -= bytes;
    }

    void addUnsettled(long change) {
        unsettledCount += change;
    }

    void awaitDrain(DeliveryQuota quota) {
        awaitingDrain.add(quota);
    }

    void forget(DeliveryQuota quota) {
        quotas.remove(quota);
        awaitingDrain.remove(quota);
    }

    void onLogin() {
        hasLogin = true;
    }

    void onRemoved() {
        isRemoved = true;
        closeQuotas();
        shortCharge.set(0);
        longCharge.set(0);
        budget.input().remove(input);
        budget.admitWaiting();
    }

    /** Closes the connection to free its memory. */
    void evict(String reason) {
        budget.countEviction();
        peer.evict(ErrorCode.RESOURCES_EXHAUSTED, reason);
    }

    Peer peer() {
        return peer;
    }

    long number() {
        return number;
    }

    InputPool.Input input() {
        return input;
    }

    DeliveryPool.Charge chargeIn(DeliveryPool pool) {
        return pool == budget.longDeliveries() ? longCharge : shortCharge;
    }

    boolean hasLogin() {
        return hasLogin;
    }

    boolean hasUnsettled() {
        return unsettledCount > 0;
    }

    /** Whether the client may be busy with an earlier message of a queue. */
    boolean isWorker() {
        return isWorker;
    }

    /** Whether the operating system takes no more output. */
    boolean isBacklogged() {
        return isBacklogged;
    }

    long outputBytes() {
        return arrivedBytes + writtenBytes;
    }

    long outputStalledMs() {
        return outputProgress.stalledMs();
    }

    long state() {
        return state;
    }
}
