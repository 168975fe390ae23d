package io.epona.jms.session;

/**
 * The state of a session on the link to one broker or shard. {@link LinkCall} says what each kind of call does in it.
 */
public enum LinkState {
    /** There is no link yet, or it was lost. The client is reconnecting. */
    DOWN,
    /**
     * The link has been down for longer than the resume timeout, or than a stop waits. The client is still
     * reconnecting.
     */
    OVERDUE,
    /** The session and its consumers are being opened, and some responses are pending. */
    OPENING,
    /** Unsettled sends are being resent, as credit allows. */
    REPLAYING,
    /** The application's calls go straight to the broker. */
    UP,
    /** The connection has failed permanently or is closed. */
    FAILED,
    /** The shard has left the map. */
    REMOVED;

    /** Whether a session may go from this state to another. */
    boolean permits(LinkState next) {
        return switch (next) {
            case DOWN -> !isFinal();
            case OVERDUE, OPENING -> this == DOWN || this == OVERDUE;
            case REPLAYING -> this == OPENING;
            case UP -> this == REPLAYING;
            case FAILED -> this != REMOVED;
            case REMOVED -> true;
        };
    }

    /** Whether the link never comes back. */
    boolean isFinal() {
        return this == FAILED || this == REMOVED;
    }

    boolean hasSocket() {
        return this == OPENING || this == REPLAYING || this == UP;
    }
}
