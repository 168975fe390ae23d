package io.epona.jms.receive;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.wire.Demand;
import java.util.List;

/** The protocol state of one consumer. Guarded by the session lock. */
public final class ClientConsumer {
    /** The lifecycle states of a consumer. */
    enum State {
        /** The broker has not yet accepted it. */
        OPENING,
        OPEN,
        /** Closed for the application; its delivered messages may still have to be acknowledged. */
        CLOSING,
        /** The broker has closed it. */
        CLOSED;

        boolean permits(State next) {
            return switch (this) {
                case OPENING -> next == OPEN || next == CLOSING || next == CLOSED;
                case OPEN -> next == CLOSING || next == CLOSED;
                case CLOSING -> next == CLOSED;
                case CLOSED -> false;
            };
        }
    }

    /** The state of a message that was fetched on demand when another shard was faster; see {@code SurplusReturner}. */
    enum Surplus {
        NONE,
        RETURNING,
        RETURNED,
        FETCHING
    }

    /** The state of a consumer after it has returned its prefetched deliveries; see {@code PrefetchReturner}. */
    enum Suspension {
        NONE,
        RECALLED,
        /** It has also given up an exclusive queue. */
        TIMED_OUT,
        /** It has credit again, but an empty prefetch buffer does not yet show that the broker has no messages. */
        REFETCHING
    }

    private final int number;
    private final ConsumerFrameHandler handler;
    private final ConsumerDestinationSpec spec;
    private final PrefetchCredit prefetch;
    private final ConsumerDeliveryTracker deliveries;
    private final boolean isLoaded;
    private RequestsAwaitingResponse.Request openRequest;
    private RequestsAwaitingResponse.Request closeRequest;
    private State state = State.OPENING;
    private Surplus surplus = Surplus.NONE;
    private Suspension suspension = Suspension.NONE;
    private Demand unreported = Demand.NONE;
    private boolean isWorkingOnGroup;
    private boolean isClaimed;
    private long deferredRecallId;
    private boolean isAwaited;
    private long postponedRecallId;
    private boolean hasReportedDemand;

    /** Null until the broker first asks for a check on the current link. */
    private ConsumerStallTimer stallTimer;

    private boolean isOpenOnLink;
    private boolean isShortLived;
    private boolean mayCloseEarly;
    private ErrorCodeAndText failure;
    /** Null if none is set. */
    private MessageArrivalListener onArrival;
    /** The index of its last batch in the {@link DeliveryCollector}, which may be stale. Event loop only. */
    private int collectorIndex;

    /**
     * Creates a consumer that the broker has yet to accept.
     *
     * @param handler the session that it belongs to
     * @param table the session's table of prefetched deliveries
     */
    ClientConsumer(
            int number,
            ConsumerFrameHandler handler,
            ConsumerDestinationSpec spec,
            PrefetchCredit prefetch,
            PrefetchSlotTable table) {
        this(number, handler, spec, prefetch, table, false);
    }

    private ClientConsumer(
            int number,
            ConsumerFrameHandler handler,
            ConsumerDestinationSpec spec,
            PrefetchCredit prefetch,
            PrefetchSlotTable table,
            boolean isLoaded) {
        this.number = number;
        this.handler = handler;
        this.spec = spec;
        this.prefetch = prefetch;
        this.deliveries = new ConsumerDeliveryTracker(table);
        this.isLoaded = isLoaded;
    }

    /** Creates a consumer that holds the deliveries that the broker has moved to it, and never receives more. */
    static ClientConsumer loaded(
            int number,
            ConsumerFrameHandler handler,
            ConsumerDestinationSpec spec,
            PrefetchCredit prefetch,
            PrefetchSlotTable table,
            List<InboundDelivery> moved) {
        ClientConsumer consumer = new ClientConsumer(number, handler, spec, prefetch, table, true);
        for (InboundDelivery delivery : moved) {
            consumer.deliveries.add(new DeliveryBatch(delivery.renumbered(consumer.deliveries.nextId())));
        }
        consumer.moveTo(State.CLOSED);
        consumer.setOpenOnLink(true);
        return consumer;
    }

    public int number() {
        return number;
    }

    /** The receiver of the broker's frames for this consumer. */
    public ConsumerFrameHandler handler() {
        return handler;
    }

    ConsumerDestinationSpec spec() {
        return spec;
    }

    public ConsumerDeliveryTracker deliveries() {
        return deliveries;
    }

    PrefetchCredit prefetch() {
        return prefetch;
    }

    int collectorIndex() {
        return collectorIndex;
    }

    void setCollectorIndex(int index) {
        collectorIndex = index;
    }

    Surplus surplus() {
        return surplus;
    }

    void setSurplus(Surplus next) {
        surplus = next;
    }

    Suspension suspension() {
        return suspension;
    }

    boolean isSuspended() {
        return suspension == Suspension.RECALLED || suspension == Suspension.TIMED_OUT;
    }

    /** The next demand that the broker wants to hear of. */
    Demand unreported() {
        return unreported;
    }

    void setUnreported(Demand demand) {
        unreported = demand;
    }

    /** Whether the broker wants to know when the application has nothing to do. */
    public boolean isAskedForDemand() {
        return unreported != Demand.NONE;
    }

    /**
     * Whether {@code receive} has acknowledged a message of a group, and the application has not asked for the next.
     */
    boolean isWorkingOnGroup() {
        return isWorkingOnGroup && onArrival == null && !hasUnacknowledged();
    }

    void setWorkingOnGroup(boolean isWorking) {
        isWorkingOnGroup = isWorking;
    }

    /** See {@link SessionReceiver#setClaimed}. */
    boolean isClaimed() {
        return isClaimed;
    }

    /** Whether the application has found no message, and so may be about to take one that has arrived since. */
    boolean isAwaited() {
        return isAwaited;
    }

    void setAwaited(boolean isNowAwaited) {
        isAwaited = isNowAwaited;
    }

    /** The delivery that an unanswered recall has named while it was {@linkplain #isAwaited awaited}; 0 for none. */
    long postponedRecallId() {
        return postponedRecallId;
    }

    void setPostponedRecallId(long deliveryId) {
        postponedRecallId = deliveryId;
    }

    /** The delivery that a recall has named during a claim; 0 for none. */
    long deferredRecallId() {
        return deferredRecallId;
    }

    void setDeferredRecallId(long deliveryId) {
        deferredRecallId = deliveryId;
    }

    void setClaimed(boolean isNowClaimed) {
        isClaimed = isNowClaimed;
    }

    /**
     * Whether the broker has been told that the application wants a message, and the application has taken none since.
     */
    boolean hasReportedDemand() {
        return hasReportedDemand;
    }

    void setReportedDemand(boolean hasReported) {
        hasReportedDemand = hasReported;
    }

    void setSuspension(Suspension next) {
        suspension = next;
    }

    /** Notes that the broker has sent what it had when the suspension ended, or some of it. */
    void onRefetched() {
        if (suspension == Suspension.REFETCHING) {
            suspension = Suspension.NONE;
        }
    }

    /**
     * Whether the broker sends messages only on demand just now, so that a short timeout may pass while it has some.
     */
    boolean mayLackReadyMessages() {
        return prefetch.isNone()
                || suspension == Suspension.REFETCHING
                || hasReportedDemand && prefetch.slowStart().mayWithhold();
    }

    /** Notes that the broker has sent what it had when it was polled. */
    void onPolled() {
        onRefetched();
        if (!deliveries.hasPrefetched()) {
            prefetch.slowStart().onBacklogEnded();
        }
    }

    ConsumerStallTimer stallTimer() {
        if (stallTimer == null) {
            stallTimer = new ConsumerStallTimer();
        }
        return stallTimer;
    }

    /** See {@link MessageArrivalListener#listenerCalls}; 0 without a listener. */
    long listenerCalls() {
        return onArrival == null ? 0 : onArrival.listenerCalls();
    }

    /** Whether the application has received messages from it that it has not acknowledged. */
    public boolean hasUnacknowledged() {
        return deliveries.hasUnacknowledged();
    }

    State state() {
        return state;
    }

    void moveTo(State next) {
        if (!state.permits(next)) {
            throw new IllegalStateException(
                    "illegal consumer state transition: consumer=" + number + " from=" + state + " to=" + next);
        }
        state = next;
        if (isClosing()) {
            deliveries.cache().clear();
        }
    }

    boolean isClosing() {
        return state == State.CLOSING || state == State.CLOSED;
    }

    /** Whether its deliveries were loaded by a connection consumer. */
    boolean isLoaded() {
        return isLoaded;
    }

    /** The highest delivery id that it keeps after closing, for the session to settle. */
    long keptTo() {
        return isLoaded ? deliveries.nextId() - 1 : deliveries.deliveredTo();
    }

    /** The request that opens it, on the current or an earlier link. */
    RequestsAwaitingResponse.Request openRequest() {
        return openRequest;
    }

    void openWith(RequestsAwaitingResponse.Request request) {
        openRequest = request;
        isOpenOnLink = false;
    }

    /** See {@link ConsumerHistory}. */
    boolean isShortLived() {
        return isShortLived;
    }

    void setShortLived(boolean isExpected) {
        isShortLived = isExpected;
    }

    void setMayCloseEarly(boolean isAllowed) {
        mayCloseEarly = isAllowed;
    }

    /**
     * Whether its close hands nothing over: no credit, prefetched message or group, and no acknowledgement. Until that
     * arrives, a browser would show the message, and the loss of the client would redeliver it. Neither can happen on a
     * temporary queue.
     */
    boolean mayCloseEarly() {
        boolean isAcknowledging = deliveries.unconfirmedCount() > 0 && spec.survivesRestart();
        return mayCloseEarly && prefetch.hasTakenSingle() && !prefetch.hasGroups() && !isAcknowledging;
    }

    /** The request that closes it; null before the close. */
    RequestsAwaitingResponse.Request closeRequest() {
        return closeRequest;
    }

    void closeWith(RequestsAwaitingResponse.Request request) {
        closeRequest = request;
    }

    /** Whether the broker has accepted it on the current link; until then it delivers nothing to the application. */
    boolean isOpenOnLink() {
        return isOpenOnLink;
    }

    void setOpenOnLink(boolean isOpen) {
        isOpenOnLink = isOpen;
        if (!isOpen) {
            // The next broker may use the same numbers for other messages.
            deliveries.cache().clear();
        }
        // No acknowledgement can succeed during an outage, so the time begins again after it.
        stallTimer = null;
    }

    /** Sets the arrival listener; null removes it. Lock held. */
    public void onArrival(MessageArrivalListener listener) {
        onArrival = listener;
    }

    void arrived() {
        if (onArrival != null) {
            onArrival.onArrival();
        }
    }

    /** Why the broker rejected the consumer on a resume; normally null. */
    ErrorCodeAndText failure() {
        return failure;
    }

    void fail(ErrorCodeAndText reason) {
        failure = reason;
    }
}
