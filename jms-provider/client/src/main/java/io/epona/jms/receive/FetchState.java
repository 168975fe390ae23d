package io.epona.jms.receive;

/** Whether the broker may send messages to a consumer, and if not, why. {@link FetchEvent} has the transitions. */
enum FetchState {
    /** It has no credit, and gets it as soon as it is open, its connection is started, and no rollback is under way. */
    STOPPED,
    /** It has credit. An empty buffer does not show that the broker has no messages. */
    FETCHING,
    /** It has credit, and neither the response to its poll nor a delivery has arrived. */
    POLLING,
    /** It has credit, and a poll has found nothing. The broker sends the next message without being asked. */
    CAUGHT_UP,
    /** It asks again for a message that it has returned. The other shards wait for the response. */
    REFETCHING,
    /** It waits for the broker to end its credit, and then returns what the application has not taken. */
    RETURNING,
    /** Like {@link #RETURNING}, but the application must take nothing. */
    WITHHOLDING,
    /** It has no credit until the application asks for a message. */
    SUSPENDED,
    /** Like {@link #SUSPENDED}, after it has returned a message that the broker had not asked for. */
    RETURNED,
    /** Like {@link #SUSPENDED}, and it has given up an exclusive queue. */
    TIMED_OUT;

    boolean hasCredit() {
        return this == FETCHING || this == POLLING || this == CAUGHT_UP || this == REFETCHING;
    }

    /** Only the response ends these states: a reconnect repeats the request, which would end any new credit too. */
    boolean isReturning() {
        return this == RETURNING || this == WITHHOLDING;
    }

    boolean isSuspended() {
        return this == SUSPENDED || this == RETURNED || this == TIMED_OUT;
    }
}
