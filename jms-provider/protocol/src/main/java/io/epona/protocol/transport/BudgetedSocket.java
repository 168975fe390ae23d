package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;

/** A socket as seen by the budgets for memory and file descriptors. Event loop only. */
interface BudgetedSocket {
    /** Reading is to pause, or to resume. */
    void setWaitingForMemory(boolean isWaiting);

    /** Whether the socket is not read, for another reason than a lack of memory. */
    boolean isPaused();

    /** Closes the socket to free its memory. */
    void evict(String reason);

    /** Tells the peer the reason, and closes the socket once that is written. */
    void reject(ErrorCode code, String reason);

    /** Closes the socket at once. */
    void drop();
}
