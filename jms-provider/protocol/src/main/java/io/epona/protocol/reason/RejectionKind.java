package io.epona.protocol.reason;

/** The meaning of a rejection for its caller, where the error code alone does not tell. */
public enum RejectionKind {
    /**
     * A present lack of room or a move has failed the request, and a retry may succeed. The rollback that follows is no
     * failed delivery.
     */
    BACKPRESSURE,
    /** The request was for another version of the shard map. */
    MAP_CHANGED,
    /** Any other rejection, including that of a request which alone exceeds a limit. */
    OTHER
}
