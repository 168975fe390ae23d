package io.epona.gateway.budget;

import io.epona.protocol.ErrorCode;

/** A client's connection, as the budget sees it. Amounts are bytes. */
public interface Peer {
    /** Input that is not a whole message yet. Only reading more frees it. */
    long partialInput();

    /** Input that waits for the core. */
    long queuedInput();

    /** How many messages the client has completed. */
    long messageCount();

    /** Whether the core would not take the client's next message now, as when its destination is full. */
    boolean isBlocked();

    /** Whether the client's messages wait for its user's send rate, which no acknowledgement raises. */
    boolean isThrottled();

    /** Whether nothing should be read, whatever the budget allows. */
    boolean isCongested();

    /** Output that the operating system has refused so far. */
    long unsentOutput();

    /** Messages that the protocol has polled, and not finished writing. */
    long pendingOutput();

    /** About how much output the operating system has taken in all. */
    long sentOutput();

    /** The memory of subscriptions, links, transactions and unsettled deliveries. */
    long state();

    /** Asks for a later call of {@link Account#update}, since reading may resume. */
    void wake();

    /** Closes the connection at once, and calls {@link SocketBudget#remove}. */
    void evict(ErrorCode code, String reason);
}
