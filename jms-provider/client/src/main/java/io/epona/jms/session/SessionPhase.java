package io.epona.jms.session;

/** How far a session has been opened on the current link. The loss of the link returns it to the first phase. */
public enum SessionPhase {
    /** There is no link. */
    UNLINKED,
    /** The session and its consumers are being opened, and some responses are pending. */
    OPENING,
    /** Unsettled sends are being resent, as credit allows. */
    REPLAYING,
    /** The application's calls go straight to the broker. */
    LINKED;

    boolean permits(SessionPhase next) {
        return next == UNLINKED || next.ordinal() == ordinal() + 1;
    }
}
