package io.epona.jms.receive;

/** Why a consumer returns its prefetched messages, and the table of how {@link PrefetchReturner} does that. */
enum ReturnCause {
    /** A competitor or a move waits for them, or the application's demand is withdrawn. */
    RECALL(FetchEvent.RECALL, CreditEnd.SUSPEND, false),
    /** The application has stalled. */
    TIMEOUT(FetchEvent.TIME_OUT, CreditEnd.SUSPEND, false),
    /** A message was requested on demand, and another shard was faster. */
    SURPLUS(FetchEvent.RETURN, CreditEnd.LOOK, true),
    /** See {@link XaMessageGroupOrderGuard}. */
    GROUP_ORDER(FetchEvent.WITHHOLD, CreditEnd.LOOK, true),
    ROLLBACK(FetchEvent.STOP, CreditEnd.REQUEUE, true),
    CLOSE(FetchEvent.STOP, CreditEnd.REQUEUE, false),
    /** Another consumer may have seen them during an outage, so they must be redelivered and flagged. */
    HOLD_ENDED(FetchEvent.STOP, CreditEnd.REOPEN, false);

    /** The frame that ends the credit, and accounts for the deliveries in transit. */
    enum CreditEnd {
        /** {@code SuspendConsumer} voids them. It also affects the competitors. */
        SUSPEND,
        /** The response to {@code Look} arrives after them. */
        LOOK,
        /** The caller's {@code Recover} or {@code CloseConsumer} requeues all after the highest received id. */
        REQUEUE,
        /** {@code OpenConsumer} has left none. */
        REOPEN
    }

    final FetchEvent event;
    final CreditEnd creditEnd;
    /** Whether the consumer is likely to receive the same messages again. */
    final boolean isCached;

    ReturnCause(FetchEvent event, CreditEnd creditEnd, boolean isCached) {
        this.event = event;
        this.creditEnd = creditEnd;
        this.isCached = isCached;
    }
}
