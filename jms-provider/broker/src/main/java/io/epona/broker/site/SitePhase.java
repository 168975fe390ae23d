package io.epona.broker.site;

/** The action that a {@link SiteAgent} requires of its broker. The ordinals are sent to the other site. */
public enum SitePhase {
    /** The core must not start before one attempt to reach the other site, which may have been promoted. */
    STARTING,
    /** The core must not start until the other site or an operator allows it; see {@link SiteStartup}. */
    WAITING,
    /** The core must not start: the site is a standby, or fenced. */
    PASSIVE,
    /** The core must run. */
    SERVING,
    /** The core must stop, for a switchover, a fence or the end of a quorum, and the journal must stay open. */
    STOPPING,
    /**
     * The core has stopped, and the standby has yet to acknowledge the last mark. The switchover can still be
     * cancelled.
     */
    SEALED,
    /** The site has given up its role, and waits briefly until that is durable and the other site has taken over. */
    DEMOTED,
    /** The journal must be closed, and recovered by a new agent. */
    RESTART,
    /** Like {@link #RESTART}, but the journal is deleted first, because it is an incomplete bootstrap. */
    DISCARD,
    /** Like {@link #RESTART}, but the journal is first set aside for a new bootstrap. */
    RESEED,
    /**
     * The core has stopped for a shutdown, and the journal should stay open until the standby has the end of the log.
     */
    DRAINING;

    /** Whether the agent has nothing left to do. */
    public boolean isFinal() {
        return this == RESTART || this == DISCARD || this == RESEED;
    }

    /** Whether the site leaves this phase by itself, within seconds. */
    public boolean isTransient() {
        return this != SERVING && this != PASSIVE && this != WAITING;
    }

    /** Whether a primary ships its log. */
    boolean ships() {
        return this == SERVING || this == STOPPING || this == SEALED || this == DRAINING;
    }

    boolean isUndecided() {
        return this == STARTING || this == WAITING;
    }

    boolean permits(SitePhase next) {
        return switch (this) {
            case STARTING -> next == WAITING || next == PASSIVE || next == SERVING || next == DISCARD;
            case WAITING -> next == PASSIVE || next == SERVING;
            case PASSIVE -> next == SERVING || next == DISCARD || next == RESEED;
            case SERVING -> next == STOPPING || next == DRAINING;
            case STOPPING -> next == SEALED || next == DEMOTED || next == DRAINING;
            case SEALED -> next == DEMOTED || next == RESTART;
            case DEMOTED, DRAINING -> next == RESTART;
            case RESTART, DISCARD, RESEED -> false;
        };
    }
}
