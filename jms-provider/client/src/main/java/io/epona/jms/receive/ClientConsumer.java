package io.epona.jms.receive;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.text.StartPosition;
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

    /** How far the application's search for its next message has got, in ascending order. */
    enum Search {
        NONE,
        /** It has found no message, and so may be about to take one that has arrived since. */
        BEGUN,
        /** The broker has been told that it wants a message. */
        REPORTED,
        /** The broker has also been told that it has nothing else to do. */
        WAITING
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
    private FetchState fetchState = FetchState.STOPPED;
    private Search search = Search.NONE;
    private Demand unreported = Demand.NONE;
    private long keptGroup;
    private boolean hasKeptGroup;
    private boolean isClaimed;
    private long deferredRecallId;

    /** Null until the broker first asks for a check on the current link. */
    private ConsumerStallTimer stallTimer;

    private boolean isOpenOnLink;
    private boolean isReopened;
    private boolean isShortLived;
    private int historyGeneration;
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

    /**
     * Where its subscription starts if the broker has to create it. A non-durable one that the broker has lost starts
     * again at the end, because its history would repeat what this consumer or one that shares it has processed.
     */
    StartPosition startPosition() {
        return state == State.OPENING || spec.options().isDurable()
                ? spec.options().startPosition()
                : StartPosition.AT_END;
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

    FetchState fetchState() {
        return fetchState;
    }

    /** Makes the transition of the fetch state. */
    void on(FetchEvent event) {
        FetchState next = event.nextState(fetchState);
        if (next == null) {
            throw new IllegalStateException(
                    "illegal fetch state transition: consumer=" + number + " from=" + fetchState + " event=" + event);
        } else if (next != fetchState) {
            fetchState = next;
            if (!next.hasCredit()) {
                prefetch.onRevoked();
            }
        }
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

    /** See {@link SessionReceiver#keepGroup}. */
    long keptGroup() {
        return keptGroup;
    }

    /** Whether it has ever kept a group. A broker may still keep that, if the release was lost with its socket. */
    boolean hasKeptGroup() {
        return hasKeptGroup;
    }

    void keepGroup(long groupHash) {
        keptGroup = groupHash;
        hasKeptGroup = true;
    }

    /** See {@link SessionReceiver#setClaimed}. */
    boolean isClaimed() {
        return isClaimed;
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

    boolean hasReached(Search stage) {
        return search.compareTo(stage) >= 0;
    }

    void reach(Search stage) {
        if (!hasReached(stage)) {
            search = stage;
        }
    }

    /** Notes that the application has got a message. */
    void endSearch() {
        if (search != Search.NONE) {
            search = Search.NONE;
        }
    }

    ConsumerStallTimer stallTimer() {
        if (stallTimer == null) {
            stallTimer = new ConsumerStallTimer();
        }
        return stallTimer;
    }

    boolean hasListener() {
        return onArrival != null;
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

    /** Whether a resume has opened it. */
    boolean isReopened() {
        return isReopened;
    }

    void onReopened() {
        isReopened = true;
    }

    /** The generation of the {@link ConsumerHistory} in which it was created. */
    int historyGeneration() {
        return historyGeneration;
    }

    void setHistoryGeneration(int generation) {
        historyGeneration = generation;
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
