package io.epona.jms.link;

/** The lifecycle states of a connection. */
enum ConnectionState {
    /** Not connected, and no handshake has ever completed. */
    NEW,
    /** The first socket is being connected. */
    DIALING,
    /** A socket is connected, but the handshake waits until the client id is final. */
    IDLE,
    /** The first handshake is in progress. */
    GREETING,
    /** Connected, with all sessions open. */
    LIVE,
    /** The link was lost, or is the first to a further shard; the client is reconnecting or reopening its sessions. */
    LOST,
    /** Failed permanently; every call throws. */
    FAILED,
    /** Closed by the application. */
    CLOSED;

    boolean permits(ConnectionState next) {
        return switch (this) {
            case NEW -> next == DIALING || next == LOST || next == FAILED || next == CLOSED;
            case DIALING -> next == IDLE || next == GREETING || next == NEW || next == FAILED || next == CLOSED;
            case IDLE -> next == GREETING || next == NEW || next == FAILED || next == CLOSED;
            case GREETING -> next == LIVE || next == DIALING || next == NEW || next == FAILED || next == CLOSED;
            case LIVE -> next == LOST || next == FAILED || next == CLOSED;
            case LOST -> next == LIVE || next == FAILED || next == CLOSED;
            case FAILED -> next == CLOSED;
            case CLOSED -> false;
        };
    }
}
