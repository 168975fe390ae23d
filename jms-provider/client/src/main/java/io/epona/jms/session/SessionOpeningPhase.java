package io.epona.jms.session;

/** How far a session has been opened on the current link. Guarded by the session lock. */
public final class SessionOpeningPhase {
    /** The phases, which are passed in order; the loss of the link returns to the first. */
    public enum Phase {
        /** There is no link. */
        UNLINKED,
        /** The session and its consumers are being opened, and some responses are pending. */
        OPENING,
        /** Unsettled sends are being resent, as credit allows. */
        REPLAYING,
        /** The application's calls go straight to the broker. */
        LINKED;

        boolean permits(Phase next) {
            return next == UNLINKED || next.ordinal() == ordinal() + 1;
        }
    }

    private final int session;
    private Phase phase = Phase.UNLINKED;

    public SessionOpeningPhase(int session) {
        this.session = session;
    }

    public void moveTo(Phase next) {
        if (!phase.permits(next)) {
            throw new IllegalStateException(
                    "illegal session phase transition: session=" + session + " from=" + phase + " to=" + next);
        }
        phase = next;
    }

    public boolean is(Phase other) {
        return phase == other;
    }

    public boolean isLinked() {
        return phase == Phase.LINKED;
    }

    /** Whether the session's frames can be written to a link. */
    public boolean isOnLink() {
        return phase != Phase.UNLINKED;
    }
}
