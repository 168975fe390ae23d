package io.epona.jms.receive;

import static io.epona.jms.receive.FetchState.CAUGHT_UP;
import static io.epona.jms.receive.FetchState.FETCHING;
import static io.epona.jms.receive.FetchState.POLLING;
import static io.epona.jms.receive.FetchState.REFETCHING;
import static io.epona.jms.receive.FetchState.RETURNED;
import static io.epona.jms.receive.FetchState.RETURNING;
import static io.epona.jms.receive.FetchState.STOPPED;
import static io.epona.jms.receive.FetchState.SUSPENDED;
import static io.epona.jms.receive.FetchState.TIMED_OUT;
import static io.epona.jms.receive.FetchState.WITHHOLDING;

/** The events that change a consumer's {@link FetchState}, and the table of what each does in each state. */
enum FetchEvent {
    /** A consumer without credit grants some. */
    GRANT,
    /** A delivery has arrived from the broker. */
    DELIVERY,
    /** The broker is told that the application waits, and may recall messages for it. */
    WAIT,
    /** A receive has found the buffer empty, and asks the broker before it returns null. */
    POLL,
    /** The application wants a message, and this shard is asked first because it has had one returned. */
    REFETCH,
    /** The broker has responded to a poll or a refetch without a delivery. */
    NOTHING_FOUND,
    /** The broker has responded to the poll of a consumer without prefetch, which ends its credit. */
    CREDIT_ENDED,
    /** A rollback, a close or the loss of the link ends the credit. */
    STOP,
    /** The broker has recalled the prefetched messages, or the application has withdrawn its demand. */
    RECALL,
    /** The application has stalled for the acknowledgement timeout, so its prefetched messages are returned. */
    TIME_OUT,
    /** A message was requested on demand, and another shard has delivered one first. */
    RETURN,
    /** The prefetched messages could overtake those of their groups in an XA branch, so they are returned. */
    WITHHOLD,
    /** A return has ended with an empty buffer. */
    NOTHING_RELEASED,
    /** A return has ended, and has released deliveries. */
    RELEASED;

    /** Returns the next state; null if the event is illegal in this one. */
    FetchState nextState(FetchState state) {
        return switch (this) {
            case GRANT -> state == STOPPED || state.isSuspended() ? FETCHING : null;
            case DELIVERY -> state.hasCredit() ? FETCHING : state;
            case WAIT -> state == CAUGHT_UP ? FETCHING : state;
            case POLL -> state.hasCredit() ? POLLING : null;
            case REFETCH -> state == FETCHING ? REFETCHING : null;
            case NOTHING_FOUND -> state == POLLING ? CAUGHT_UP : state == REFETCHING ? FETCHING : state;
            case CREDIT_ENDED -> state.hasCredit() ? SUSPENDED : state;
            case STOP -> state.hasCredit() ? STOPPED : state;
            case RECALL -> state.isReturning() ? state : SUSPENDED;
            case TIME_OUT -> state.isReturning() ? null : TIMED_OUT;
            case RETURN -> state.hasCredit() ? RETURNING : null;
            case WITHHOLD -> WITHHOLDING;
            case NOTHING_RELEASED -> state.isReturning() ? SUSPENDED : null;
            case RELEASED -> state.isReturning() ? RETURNED : null;
        };
    }
}
